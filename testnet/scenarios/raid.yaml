# The scenario night.yaml with an added air raid. The accord forbids passages and strikes, and excepts air defence.
name: raid
like: night
with_its_events: true   # add the shots, weather and faults of night.yaml; here its shells also land

accord:
  no_passage: true      # forbid flights over the line; a party is responsible for strikes from its ground
  protected_zones:
    - {id: power-plant, name: Southern power plant, side: B, along_km: [13, 15], depth_km: [1.5, 3]}

sensors:
  air_radars: 116       # four per km, of different types; they detect a low drone only nearby
  # fast_radars: true would make a third of them report ten times a second, with noise.stray_tracks false tracks an hour
  # each. standard_formats: true would send their reports through ASTERIX and SAPIENT, and the node's decoders.
  drone_receivers: 28   # they take the bearing of a drone's radio, which birds do not have
  air_depth_km: [0.3, 1]
  # air_mast_m: 6 is the height of the air radars and drone receivers above the ground. Only tree_belts needs it.
  # rear: {acoustic: 230, air_radars: 230, depth_km: [1, 15]} would add sensors in depth, on both sides of the line.

# tree_belts: {height_m: 12, every_m: 700} would put trees around square fields. They hide a flyer from each air sensor
# whose line of sight passes below their tops.

noise:
  clutter: 2            # short false tracks per hour and radar

# Kinds: small-drone, winged-drone, missile, glide-bomb, aircraft, balloon, birds, turbine, car.
# In a path, off_m is positive on the flyer's own side of the line, and negative beyond it.
# A drone with strikes: true explodes at its last point. At a point with drops: true it drops a grenade, and flies on.
# With silent: true, a drone has no radio. A drone on a fibre is silent, and flies at a height_m of 3 to 20.
# With harmless: true, a flight or an event belongs to no party, such as an airliner, a salute or a hunter's shot, and
# accusing a party of it counts as wrong.
flights:
  # A's drone strikes B's power plant.
  - id: d1
    kind: small-drone
    side: A
    at: 22m20s
    speed_ms: 25
    strikes: true
    path: [{along_km: 13.2, off_m: 1800, height_m: 90}, {along_km: 13.9, off_m: -1900, height_m: 90}, {along_km: 14, off_m: -2200}]
  # A's winged drone comes over the line, and B shoots it down with a missile.
  - id: d2
    kind: winged-drone
    side: A
    at: 33m
    speed_ms: 50
    path: [{along_km: 10, off_m: 3000, height_m: 900}, {along_km: 10, off_m: -1000, height_m: 900, after: 80s}]
  - id: i1
    kind: missile
    side: B
    at: 34m04s
    speed_ms: 300
    path: [{along_km: 14.5, off_m: 2600}, {along_km: 10, off_m: 1000, height_m: 900, after: 16s}]
  # The mission's helicopter.
  - {id: h1, kind: aircraft, side: B, harmless: true, at: 27m, speed_ms: 55, path: [{along_km: 6, off_m: 2500, height_m: 200}, {along_km: 7, off_m: -2500, height_m: 200}]}
  # Geese.
  - {id: g1, kind: birds, side: A, at: 12m, speed_ms: 17, path: [{along_km: 19, off_m: 1500, height_m: 150}, {along_km: 20, off_m: -1500, height_m: 150}]}

events:
  - {id: sam, kind: rocket, side: B, at: 34m04s, along_km: 14.5, off_m: 2600, air_defence: true}   # the launch of i1
