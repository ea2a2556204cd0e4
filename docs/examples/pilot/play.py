#!/usr/bin/env python3
"""Plays the sensors of sensors.csv for the practice nodes of docs/operators/pilot.md. Its detections are marked REAL.

usage: play.py demolition    the microphones hear a blast in a quarry
       play.py shell         the weapon radars track a shell from 10 km behind the line, and the microphones hear it hit the plant
"""
import csv
import json
import math
import pathlib
import socket
import sys
import time
import urllib.request
from datetime import datetime, timezone

RADAR_PORTS = {"DEU": 8812, "FRA": 8822, "ITA": 8832, "POL": 8842}
QUARRY, PLANT, GUN = (47.47, 35.4), (47.48, 35.2), (47.59, 35.2)
GROUND_M, SOUND_M_S, FLIGHT_S, EARSHOT_M = 100, 340.3, 40, 3000
BLAST = time.time() - 6  # its sound has just reached the last microphone


def when(seconds):
    """The time some seconds after the blast."""
    return datetime.fromtimestamp(BLAST + seconds, timezone.utc).isoformat()


def hear(nation, place, kind, phase):
    """Posts what a nation's microphones hear of a blast, in the line format."""
    lines = ""
    for row in csv.DictReader(pathlib.Path("sensors.csv").read_text().splitlines()):
        lat, lon = float(row["lat"]), float(row["lon"])
        east, north = (place[1] - lon) * 75_350, (place[0] - lat) * 111_180
        metres = math.hypot(east, north)
        if row["nation"] == nation and row["kind"] == "microphone" and metres < EARSHOT_M:
            lines += json.dumps({
                "sensor": row["sensor"], "modality": "acoustic", "mode": "REAL", "time": when(metres / SOUND_M_S),
                "time_sigma_s": 0.001, "time_source": "GNSS", "lat": lat, "lon": lon, "hae_m": GROUND_M, "pose_sigma_m": 2,
                "class": kind, "confidence": 0.95, "trust": "channel",
                "arrival": {"phase": phase, "back_azimuth_deg": math.degrees(math.atan2(east, north)) % 360,
                            "back_azimuth_sigma_deg": 2, "snr_db": 30}}) + "\n"
    operator = json.loads(pathlib.Path(nation, "running.json").read_text())["operator"]
    token = pathlib.Path(nation, "sensor.token").read_text().strip()
    request = urllib.request.Request(f"http://{operator}/v1/detections", lines.encode(), {
        "Authorization": "Bearer " + token, "Content-Type": "application/x-ndjson"})
    with urllib.request.urlopen(request, timeout=30) as answer:
        print(nation, answer.read().decode().strip())


def locate(nation):
    """Sends a shell's origin and impact, as a weapon radar reports them in Cursor on Target."""
    with socket.create_connection(("127.0.0.1", RADAR_PORTS[nation]), timeout=30) as radar:
        for kind, (lat, lon), seconds in ("b-d-l", GUN, -FLIGHT_S), ("b-d-i", PLANT, 0):
            radar.sendall(
                f'<event version="2.0" uid="{kind}-{BLAST}" type="{kind}" how="m-r" time="{when(0)}" start="{when(seconds)}" '
                f'stale="{when(300)}"><point lat="{lat}" lon="{lon}" hae="{GROUND_M}" ce="40" le="30"/>'
                '<detail><link uid="LOCATOR" relation="p-p"/></detail></event>'.encode())


if sys.argv[1:] not in (["demolition"], ["shell"]):
    sys.exit(__doc__)
for nation in RADAR_PORTS:
    if sys.argv[1] == "shell":
        locate(nation)
        hear(nation, PLANT, "IMPACT", "impact_blast")
    else:
        hear(nation, QUARRY, "LAUNCH", "muzzle_blast")  # a classifier takes a large demolition for a gun
