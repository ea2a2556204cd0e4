# Only wind, lorries and one thunderclap. No party may be found in breach.
name: quiet
like: night                       # inherit its accord, weather and sensors, unless set here
duration: 6m
events:
  - {id: t1, kind: thunder, side: A, at: 2m30s, along_km: 13.0, off_m: 3000}
