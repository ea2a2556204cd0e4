#!/usr/bin/env python3
"""east.py SPOOL DONE: an adapter for Truceline (docs/integrators/README.md#writing-an-adapter).

SPOOL is a file to which a sensor's own software appends one reading a line: time_s level_db azimuth_deg.
DONE remembers how far the node has acknowledged it.

The rules for adapters in any language:

1. stdout carries detections. Format ndjson: one JSON object a line, flushed, at most 65,536 bytes (sensorio/ndjson/doc.go has
   the fields). Format cbor: canonical CBOR (treaty/treaty.cddl) after its length in 4 bytes, big-endian.
2. stdin brings "hello 1", then "ack N": the first N detections since this start survive a power cut. Lines that are wrong
   count too, empty ones do not. Pass over other words.
3. Send again what was not acknowledged, after the next start and in the same words, each event with a native_id. A number
   that comes again within 10 minutes is the same event.
4. End when stdin ends. After 5 s (grace) the node kills the program and its process group. One that ends by itself is
   started again, after 0.2 s at first and 30 s at most.
5. stderr goes into the node's log, ten lines a second of 1,024 bytes.
6. Say that it is quiet, or was down. Every few minutes each sensor says that it works, with a status in place of the
   measurement; after a failure a gap says when it heard nothing. Silence alone proves nothing. Both have the fields that
   every line has (class is OTHER), and one of these:
     "status": {"system": "OK", "range_m": 9000}
     "gap": {"begin": "2026-12-20T03:00:00Z", "end": "2026-12-20T03:20:00Z", "cause": "no power"}
7. A reading cannot be taken back. To correct one, send the right reading with a native_id of its own: with the old number
   it passes for a repeat, and the first one counts. The wrong one stays, and mostly fits no event.
8. Never guess. A time that the sensor did not give, a sigma of 0, REAL for an exercise: each is a step towards a wrong
   accusation. Leave out what is not known, give an honest 1-sigma, and keep what you converted:
     "originals": [{"field": "pose_sigma_m", "value": "25 ft", "statistic": "CE 90 %"}]

It runs in the node's folder, with PATH, LANG=C.UTF-8, TZ=UTC and what "env: {NAME: value}" of its transport says.
"""
import datetime, json, os, sys, threading, time

spool, done = sys.argv[1], sys.argv[2]
ends = []  # ends[n-1]: where line n of our output ends in the spool


def listen():
    """Takes the node's words. When they end, so do we."""
    for line in sys.stdin:
        word, *rest = line.split()
        if word == "ack":
            with open(done + ".tmp", "w") as f:
                f.write(str(ends[int(rest[0]) - 1]))
                f.flush()
                os.fsync(f.fileno())
            os.replace(done + ".tmp", done)
    os._exit(0)


def detection(at, reading):
    seconds, level, azimuth = reading.split()
    when = datetime.datetime.fromtimestamp(int(seconds), datetime.timezone.utc)
    return {
        "sensor": "acoustic:17", "native_id": f"east-{at}", "modality": "acoustic", "mode": "EXERCISE",
        "time": when.strftime("%Y-%m-%dT%H:%M:%SZ"), "time_sigma_s": 0.29, "time_source": "GNSS",
        "lat": 48.01, "lon": 37.8, "pose_sigma_m": 1.5, "class": "SHOT", "confidence": 0.8, "trust": "channel",
        "arrival": {"phase": "unknown", "amplitude_db": float(level),
                    "back_azimuth_deg": float(azimuth), "back_azimuth_sigma_deg": 4},
    }


at = int(open(done).read()) if os.path.exists(done) else 0
threading.Thread(target=listen, daemon=True).start()
with open(spool, "rb") as f:
    f.seek(at)
    while True:
        line = f.readline()
        if not line.endswith(b"\n"):  # the writer is not there yet
            f.seek(at)
            time.sleep(0.05)
            continue
        begin, at = at, f.tell()
        try:
            out = json.dumps(detection(begin, line.decode()))
        except ValueError as problem:
            print(f"reading at {begin}: {problem}", file=sys.stderr)
            out = line.decode(errors="replace").strip() or "?"  # the node keeps it as a dead letter
        ends.append(at)
        print(out, flush=True)
