# Ten minutes on a line of 1,200 km that 35 unequal nations guarantee. Three nations own a third of the microphones,
# sixteen own none, and four to seven watch each sector. It needs 35 nations.
name: sectors
like: night
duration: 10m

accord:
  name: Sectors exercise
  origin: EXERCISE.sectors.truceline
  place: {lat: 45.2, lon: 61.4}
  exercise_zones: []
  line_km: [
    [-461, -270], [-450.9, -252.7], [-439.6, -236.2], [-434, -217], [-423.7, -199.8], [-415.8, -181.4],
    [-402.6, -166.4], [-397.2, -147.1], [-384.5, -131.7], [-370.4, -117.5], [-354.1, -105.9], [-336.8, -95.9],
    [-316.8, -95.7], [-296.9, -98], [-277, -100.4], [-262.2, -87], [-245.2, -76.5], [-227.1, -68.1],
    [-207.4, -71.5], [-189, -79.3], [-169.7, -84.5], [-151, -91.6], [-132.4, -99], [-113.4, -92.8],
    [-99.5, -78.4], [-88.6, -61.6], [-82.4, -42.6], [-63.4, -36.4], [-48.2, -23.4], [-29, -17.8],
    [-9.2, -14.6], [10.8, -14.6], [30.5, -11.3], [39.2, 6.7], [53.5, 20.7], [71.7, 29.1],
    [87.7, 41], [107.7, 41.4], [126, 49.4], [144.4, 41.6], [163.5, 47.4], [178.3, 60.9],
    [192.7, 74.8], [209.9, 84.9], [227.4, 94.6], [247.4, 94], [266.5, 99.8], [286.5, 98.4],
    [289.9, 118.1], [303.8, 132.5], [314.4, 149.4], [331.6, 159.6], [350.5, 166.2], [370.2, 169.4],
    [389.1, 176.1], [399.8, 193], [410.2, 210.1], [424.6, 224], [436.9, 239.7], [451.9, 252.9],
    [461.6, 270.6]
  ]

sensors:
  acoustic: 4800        # four microphones per km
  least_per_nation: 0
  arrays: 80
  observers: 20
  holdover: 400

noise:
  gusts: 50

# A sector begins where the previous one ends, and the last one reaches to the end of the line. Its sensors go to its
# owners in turn, along the line; an owner that is listed twice gets twice as many. Owners are indices in the roster,
# from 0. The accord gets one stretch for each sector, with the owners as its watchers and resilience as its e.
sectors:
  - {id: s01, to_km: 44, resilience: 1, owners: [13, 25, 13, 16, 9]}
  - {id: s02, to_km: 86, resilience: 2, owners: [13, 25, 28, 13, 0, 9, 24]}
  - {id: s03, to_km: 120, resilience: 1, owners: [13, 22, 13, 9, 25]}
  - {id: s04, to_km: 147, resilience: 2, owners: [13, 28, 22, 25, 13, 15, 30, 14]}
  - {id: s05, to_km: 173, resilience: 2, owners: [10, 25, 0, 10, 9, 30, 16]}
  - {id: s06, to_km: 215, resilience: 1, owners: [10, 0, 11, 10, 28, 12]}
  - {id: s07, to_km: 240, resilience: 1, owners: [10, 0, 10, 31, 12]}
  - {id: s08, to_km: 269, resilience: 1, owners: [10, 9, 10, 12, 31]}
  - {id: s09, to_km: 304, resilience: 1, owners: [19, 9, 19, 8, 22]}
  - {id: s10, to_km: 329, resilience: 1, owners: [19, 8, 19, 16, 28]}
  - {id: s11, to_km: 366, resilience: 1, owners: [19, 8, 19, 31, 16]}
  - {id: s12, to_km: 408, resilience: 1, owners: [19, 22, 19, 16, 31]}
  - {id: s13, to_km: 446, resilience: 1, owners: [13, 16, 31, 13, 22, 23]}
  - {id: s14, to_km: 484, resilience: 1, owners: [13, 22, 31, 13, 16, 23]}
  - {id: s15, to_km: 523, resilience: 1, owners: [13, 22, 31, 13, 9, 0]}
  - {id: s16, to_km: 560, resilience: 1, owners: [13, 0, 13, 8, 11]}
  - {id: s17, to_km: 585, resilience: 1, owners: [10, 25, 10, 15, 8]}
  - {id: s18, to_km: 610, resilience: 1, owners: [10, 15, 10, 12, 14]}
  - {id: s19, to_km: 650, resilience: 1, owners: [10, 24, 10, 14, 28]}
  - {id: s20, to_km: 689, resilience: 1, owners: [10, 0, 10, 15, 28]}
  - {id: s21, to_km: 730, resilience: 1, owners: [19, 30, 9, 19, 15, 28]}
  - {id: s22, to_km: 769, resilience: 1, owners: [19, 9, 19, 15, 30]}
  - {id: s23, to_km: 799, resilience: 1, owners: [19, 14, 23, 19, 15, 12]}
  - {id: s24, to_km: 824, resilience: 1, owners: [19, 23, 19, 31, 15]}
  - {id: s25, to_km: 859, resilience: 2, owners: [13, 15, 23, 13, 30, 16, 9]}
  - {id: s26, to_km: 884, resilience: 2, owners: [13, 24, 9, 11, 13, 12, 0, 14]}
  - {id: s27, to_km: 922, resilience: 2, owners: [13, 24, 28, 11, 13, 23, 15, 30]}
  - {id: s28, to_km: 953, resilience: 1, owners: [13, 23, 25, 13, 11, 15]}
  - {id: s29, to_km: 991, resilience: 1, owners: [10, 15, 8, 10, 28, 33]}
  - {id: s30, to_km: 1030, resilience: 1, owners: [10, 28, 10, 22, 8]}
  - {id: s31, to_km: 1073, resilience: 1, owners: [10, 8, 28, 10, 22, 11]}
  - {id: s32, to_km: 1108, resilience: 1, owners: [10, 11, 10, 25, 28]}
  - {id: s33, to_km: 1142, resilience: 1, owners: [19, 11, 19, 22, 28]}
  - {id: s34, to_km: 1170, resilience: 1, owners: [19, 22, 19, 33, 30]}
  - {id: s35, to_km: 1200, resilience: 1, owners: [19, 33, 19, 31, 22]}

fire:
  - {kind: small-arms, per_hour: 120, off_m: [250, 2000]}
  - {kind: mortar, per_hour: 120, off_m: [500, 5000]}
  - {kind: artillery, per_hour: 120, off_m: [1000, 7000]}
