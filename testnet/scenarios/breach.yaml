# One gun fires once, well behind the line, and every nation hears it.
name: breach
like: night                       # inherit its accord, weather and sensors, unless set here
duration: 3m
sensors: {observers: 0, holdover: 0}
noise: {gusts: 0, convoys: 0}
events:
  - {id: b1, kind: artillery, side: B, at: 40s, along_km: 14.0, off_m: 2600}
