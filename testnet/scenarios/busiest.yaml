# Ten minutes of a war's busiest day: 60,000 shots in 24 hours along 1,000 km, heard by 10,000 sensors.
# For the whole day, set duration to 24h in a copy of this file.
name: busiest
seed: 1
start: 2031-03-14T09:00:00Z
duration: 10m

accord:
  name: Long line exercise
  origin: EXERCISE.long-line.truceline
  place: {lat: 48.0, lon: 36.0}   # origin of line_km
  height_m: 120
  parties:
    - {code: A, name: Northern side}
    - {code: B, name: Southern side}
  line_sigma_m: 40
  line_km:                        # vertices, in km east and north of place
    - [-500, -4.8]
    - [-475, -7.1]
    - [-450, -1.9]
    - [-425, -6.2]
    - [-400, -7.8]
    - [-375, -1.8]
    - [-350, 7.5]
    - [-325, 5.4]
    - [-300, 4.8]
    - [-275, -5.0]
    - [-250, 0.7]
    - [-225, -4.0]
    - [-200, -5.9]
    - [-175, -7.1]
    - [-150, -5.1]
    - [-125, 7.7]
    - [-100, 5.9]
    - [-75, 5.5]
    - [-50, 5.4]
    - [-25, -5.5]
    - [0, -3.4]
    - [25, 2.3]
    - [50, 4.2]
    - [75, 6.4]
    - [100, 6.8]
    - [125, -7.4]
    - [150, 1.9]
    - [175, 3.1]
    - [200, 0.1]
    - [225, -5.8]
    - [250, -0.5]
    - [275, -7.4]
    - [300, 7.8]
    - [325, 6.6]
    - [350, 0.9]
    - [375, -3.6]
    - [400, 7.4]
    - [425, 1.3]
    - [450, 6.9]
    - [475, 6.3]
    - [500, 0.2]
  ceasefire_km: 8
  withdrawal_km: 6

met:
  - {at: 0m, temp_c: 12.0, wind_ms: 2.5, wind_from_deg: 250, shear: 0.15}

sensors:
  acoustic: 10000
  depth_km: [0.6, 8]
  survey_sigma_m: 3
  status_every: 30m

noise:
  false_per_hour: 1
  echo: 0.05
  late: 0.04

fire:                             # random fire by both sides
  - {kind: small-arms, per_hour: 2000, off_m: [200, 2000]}
  - {kind: mortar, per_hour: 350, off_m: [1000, 5000]}
  - {kind: artillery, per_hour: 150, off_m: [3000, 8000]}
