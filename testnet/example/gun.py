#!/usr/bin/env python3
"""A gun fires; four nations' microphones hear it. NETWORK is what truceline testnet up --json has written."""
import datetime, json, math, os, time, urllib.request

nations = json.load(open(os.environ["NETWORK"]))["nations"]


def ask(url, body=None):
    request = urllib.request.Request(url, body, {"Content-Type": "application/x-ndjson"})
    with urllib.request.urlopen(request, timeout=10) as answer:
        return json.load(answer)


fired = time.time() - 15  # the sound has reached everybody
gun = (45.180, 61.580)  # on the side of B
for i, nation in enumerate(nations):
    lines = []
    for k in range(4):
        lat, lon = gun[0] + 0.008 * (i + 1), gun[1] + 0.012 * (2 * k - 3) + 0.003 * i
        east = (lon - gun[1]) * 111320 * math.cos(math.radians(lat))
        away = math.hypot(east, (lat - gun[0]) * 111320)
        heard = datetime.datetime.fromtimestamp(fired + away / 337, datetime.timezone.utc)
        lines.append(json.dumps({
            # Named by its place: a node refuses a microphone that jumps, as these do when you move the gun.
            "sensor": f"acoustic:{lat:.3f}/{lon:.3f}", "native_id": f"{fired:.0f}", "modality": "acoustic",
            "mode": "EXERCISE", "time": heard.isoformat(), "time_sigma_s": 0.002, "time_source": "GNSS",
            "lat": round(lat, 7), "lon": round(lon, 7), "pose_sigma_m": 3, "class": "LAUNCH", "confidence": 0.9,
            "trust": "channel", "arrival": {"phase": "muzzle_blast"}}))
    answer = ask(nation["operator"] + "/v1/detections", "\n".join(lines).encode())
    assert answer["accepted"] == 4 and "late" not in answer, answer
for _ in range(600):
    found = ask(nations[0]["observe"] + "/v1/verdicts?outcome=BREACH&party=B")["verdicts"]
    if any(v.get("settled") for v in found):
        break
    time.sleep(0.1)
else:
    raise SystemExit(f"no verdict: {ask(nations[0]['observe'] + '/v1/verdicts')}")
print(found[0]["verdict"]["summary"])
