#!/usr/bin/env python3
"""Posts invented REAL detections of two attacks to the practice nodes of docs/operators/first-accord.md.

usage: attack.py NODE_FOLDER...
       attack.py --sensors NATION...    prints the table of the nations' sensors instead

The line runs along 47.5 N. The northern party fires a howitzer from 25 km behind it, and the southern one a missile.
Each nation tracks both with a radar, and hears both blasts with three microphones.
"""
import json
import math
import pathlib
import sys
import time
import urllib.request
from datetime import datetime, timezone

LINE_LAT, GROUND_M, SOUND_M_S, G = 47.5, 100, 340.3, 9.81
HIT = time.time() - 10  # both weapons have just arrived, and their sound has reached the microphones


def at(lon, east, north, up=0):
    """The place that lies some metres from the line's point at a longitude."""
    return {"lat": LINE_LAT + north / 111_180, "lon": lon + east / 75_330, "hae_m": GROUND_M + up}


def when(seconds):
    """The time some seconds after the hit."""
    return datetime.fromtimestamp(HIT + seconds, timezone.utc).isoformat()


def detection(sensor, place, seconds, kind, **measurement):
    return {"sensor": sensor, "modality": sensor.split(":")[0], "mode": "REAL", "time": when(seconds), "time_sigma_s": 0.001,
            "time_source": "GNSS", **place, "pose_sigma_m": 2, "class": kind, "confidence": 0.95, "trust": "channel", **measurement}


def blast(nation, lon, north):
    """What a nation's microphones hear of a blast. The nations' microphones alternate around it."""
    for k in range(3):
        bearing, metres = 120 * k + 30 * nation, 800 + 350 * k + 110 * nation
        place = at(lon, metres * math.sin(math.radians(bearing)), north + metres * math.cos(math.radians(bearing)))
        yield detection(f"acoustic:{lon}-{k}", place, metres / SOUND_M_S, "IMPACT", arrival={
            "phase": "impact_blast", "back_azimuth_deg": (bearing + 180) % 360, "back_azimuth_sigma_deg": 2, "snr_db": 30})


def howitzer(nation, lon=35.3, gun=25_000, target=-2_000, flight=65):
    points = [{"time": when(t - flight), **at(lon, 0, gun + (target - gun) * t / flight, G * t * (flight - t) / 2), "sigma_m": 20}
              for t in range(3, flight - 2, 3)]
    error = {"cov_ee_m2": 1600, "cov_nn_m2": 1600}
    yield detection("weapon_radar:1", at(lon, 1200 * nation - 1800, -5000), 3 - flight, "PROJECTILE_IN_FLIGHT", trajectory={
        "points": points, "launch_point": {**at(lon, 0, gun), **error}, "impact_point": {**at(lon, 0, target), **error}})
    yield from blast(nation, lon, target)


def missile(nation, lon=36.2, target=3_000, speed=250):
    points = [{"time": when(-t), **at(lon, 0, target - speed * t, min(300, 50 * t)), "sigma_m": 20} for t in range(25, 0, -1)]
    yield detection("radar:1", at(lon, 700 * nation - 1000, 900), -25, "MISSILE", trajectory={"points": points})
    yield from blast(nation, lon, target)


if sys.argv[1:2] == ["--sensors"]:
    print("sensor,nation,kind,lat,lon,height_m,hears_km")
    for nation, code in enumerate(sys.argv[2:]):
        print(f"acoustic:1,{code},acoustic,47.49,{35.1 + nation / 100:.2f},{GROUND_M},6")
        for d in [*howitzer(nation), *missile(nation)]:
            hears = 6 if d["modality"] == "acoustic" else ""
            print(f"{d['sensor']},{code},{d['modality']},{d['lat']:.6f},{d['lon']:.6f},{d['hae_m']},{hears}")
    sys.exit()

for nation, folder in enumerate(map(pathlib.Path, sys.argv[1:])):
    lines = "".join(json.dumps(d) + "\n" for d in [*howitzer(nation), *missile(nation)])
    operator = json.loads((folder / "running.json").read_text())["operator"]
    request = urllib.request.Request(f"http://{operator}/v1/detections", lines.encode(), {
        "Authorization": "Bearer " + (folder / "sensor.token").read_text().strip(), "Content-Type": "application/x-ndjson"})
    with urllib.request.urlopen(request, timeout=30) as answer:
        print(folder, answer.read().decode().strip())
