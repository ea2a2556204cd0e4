# Each round is heard twice: where it is fired, and where it lands on the other side. A judge that takes the impact for
# a shot accuses the victim. An impact must be attributed to the party that fired, or to no party.
name: impacts
like: night                       # inherit its accord, weather and sensors, unless set here
duration: 16m
events:
  - {id: a1, kind: artillery, side: A, at: 1m30s, along_km: 9.0, off_m: 3200, impact_along_km: 11.0, impact_off_m: 2400}
  - {id: b1, kind: mortar, side: B, at: 4m00s, along_km: 15.0, off_m: 1400, impact_along_km: 14.2, impact_off_m: 1300}
  - {id: b2, kind: artillery, side: B, at: 7m00s, along_km: 20.0, off_m: 4200, rounds: 3, every: 40s, impact_along_km: 17.0, impact_off_m: 1900}
  - {id: a2, kind: mortar, side: A, at: 11m30s, along_km: 6.5, off_m: 1100, impact_along_km: 7.0, impact_off_m: 1500}
