# Each side fires once, and consultations follow, in minutes instead of days. The governments affirm that the guarantee
# applies against B, and close the matter after a quiet period. The consultation about A lapses without answers.
# This file is for truceline testnet; truceline demo plays its own version, which lasts two weeks.
name: escalation
seed: 1
start: 2031-03-14T21:00:00Z
duration: 6m30s

accord:
  name: Steppe line exercise
  origin: EXERCISE.steppe-line.truceline
  place: {lat: 45.2, lon: 61.4}   # origin of line_km; the ground is height_m above the ellipsoid
  height_m: 120
  parties:                        # the first party is on the left, looking along the line
    - {code: A, name: Northern side}
    - {code: B, name: Southern side}
  line_sigma_m: 40
  line_km:                        # vertices, in km east and north of place
    - [0, 0]
    - [6, 1.2]
    - [12, 0.6]
    - [18, -0.9]
    - [23, 0.2]
    - [28, 0.9]
  ceasefire_km: 8                 # fire is forbidden within this distance of the line
  withdrawal_km: 6                # heavy weapons are forbidden within this distance
  exercise_zones:
    - {id: north-range, name: Northern training area, side: A, along_km: [10, 15], depth_km: [8.5, 12]}
  stretches:                      # named parts of the line
    - {id: west, from_km: 0, to_km: 14}
    - {id: east, from_km: 14, to_km: 40}
  triggers:
    - {id: any, clauses: ["1"], quarters: 1, within: 15m}
  answers: {first: 1m, full: 2m}
  quiet: 1m

met:
  - {at: 0m, temp_c: 6.0, wind_ms: 2.2, wind_from_deg: 250, shear: 0.20, veer_deg: 4, inversion_k: 1.0, inversion_m: 80}

sensors:
  acoustic: 48          # single microphones, on both sides of the line, in clusters
  least_per_nation: 2   # microphones are added until each nation has this many
  depth_km: [0.6, 3.5]  # range of the sensors' distances from the line
  arrays: 2             # acoustic arrays that also measure a bearing
  observers: 0          # observation posts, whose staff report the sounds that they hear
  survey_sigma_m: 3
  holdover: 0           # sensors whose clocks have lost GNSS and drift
  status_every: 4m

noise:
  false_per_hour: 5     # independent false detections per hour and microphone
  gusts: 0              # number of gusts; each triggers neighbouring microphones within seconds
  convoys: 0            # number of vehicle columns that drive past the microphones of one side
  echo: 0.06            # share of the detections that are followed by an echo
  late: 0.04            # share of the detections that miss the first onset and are late

events:
  - {id: b1, kind: artillery, side: B, at: 10s, along_km: 14.0, off_m: 2600}
  - {id: a1, kind: artillery, side: A, at: 60s, along_km: 8.0, off_m: 2600}

governments: # answers in consultations; who lists indices in the roster
  - {at: 2m10s, who: [0, 1, 3, 4, 5], about: B, stance: affirm}
  - {at: 2m10s, who: [2], about: B, stance: reject}
  - {at: 5m30s, who: [0, 1, 2, 3, 4], about: B, stance: close}

consultations: # the expected consultation states, by party
  A: [OPEN, LAPSED]
  B: [OPEN, AFFIRMED, STANDING_DOWN, CLOSED]

faults: []
