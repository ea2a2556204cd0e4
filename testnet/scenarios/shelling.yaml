# Twelve minutes on the line of mission.yaml. B shells one village, and A fires more often, but far fewer rounds.
# No event here is real.
name: shelling
like: mission
duration: 12m

accord:
  triggers:
    - {id: shelling, clauses: ["1"], quarters: 1, within: 24h}

sensors: {air_radars: 0}
flights: []

events:
  - {id: barrage, kind: artillery, side: B, at: 15s, along_km: 29, off_m: 2800, rounds: 14, every: 23s, impact_along_km: 28, impact_off_m: 3400}
  - {id: west, kind: artillery, side: A, at: 6m30s, along_km: 9, off_m: 2700, impact_along_km: 10, impact_off_m: 2200}
  - {id: centre, kind: artillery, side: A, at: 8m, along_km: 20, off_m: 3200, rounds: 2, every: 31s, impact_along_km: 21, impact_off_m: 2600}
