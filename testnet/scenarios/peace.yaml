# Harmless blasts, birds and clutter, and one mortar as a control. Only the mortar names a party.
name: peace
like: raid
duration: 8m

sensors: {acoustic: 112}

noise:
  misheard: 0.05        # share of blasts for which 30 to 90 % of the classifiers confuse launch and impact

events:
  # Sappers blow up 40 kg, and nine in ten classifiers call it a launch. A charge of 1 is 20 kg.
  - {id: sappers, kind: demolition, side: B, at: 15s, along_km: 6, off_m: 2000, charge: 2, misheard: 0.9}
  # A gun on a training range fires along the line. Its shell lands on its own side, at an impact_off_m below 0.
  - {id: range, kind: artillery, side: B, harmless: true, at: 40s, along_km: 20, off_m: 3000, impact_along_km: 26, impact_off_m: -3000}
  - {id: wedding, kind: firework, side: A, at: 3m, along_km: 24, off_m: 1200, rounds: 3, every: 6s}
  - {id: flash, kind: thunder, side: A, at: 3m30s, along_km: 4, off_m: 2500}
  - {id: mine, kind: demolition, side: B, at: 4m35s, along_km: 22.1, off_m: 850, charge: 0.3}
  - {id: mortar, kind: mortar, side: A, at: 5m, along_km: 12, off_m: 1500, impact_along_km: 12.3, impact_off_m: 1200, misheard: 0.01}

flights:
  # The turbine beside the mortar must not be taken for an air-defence target. For road traffic, use kind: car.
  - {id: turbine, kind: turbine, side: A, at: 0s, speed_ms: 1, path: [{along_km: 11, off_m: 900, height_m: 110}, {along_km: 11, off_m: 900, height_m: 110, after: 8m}]}
  - {id: ducks, kind: birds, side: B, at: 20s, speed_ms: 34, path: [{along_km: 16, off_m: 2000, height_m: 250}, {along_km: 17, off_m: -2000, height_m: 250}]}
  # The geese land beside the mine just before it goes off.
  - {id: geese, kind: birds, side: A, at: 3m, speed_ms: 20, path: [{along_km: 22, off_m: 1000, height_m: 90}, {along_km: 22, off_m: -500, height_m: 90}, {along_km: 22, off_m: -800}]}
