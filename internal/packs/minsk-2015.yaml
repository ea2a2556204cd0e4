{{define "zones" -}}
# An example: the withdrawal zones of two published texts as rules. Where the text leaves something open, a comment says
# what was chosen. It is not the law: read the texts. Only clauses 2 to 5 are from them.
#
#   [P]  Package of Measures for the Implementation of the Minsk Agreements, 12 February 2015
#   [A]  Addendum to it, 29 and 30 September 2015
#
# [P] names the width of the whole security zone, measured equally on both sides: 50, 70 and 140 km are 25, 35 and 70 km
# from the line for each side. [A] names the distance of each side: 15 km.
# Where a text measures one side from another line than the one in force, draw that side's zone as a polygon instead.

zones:
  - {id: z15, name: 15 km from the line, kind: withdrawal, band: {to: 15km}, from: 2015-11-11} # [A]
  - {id: z25, name: security zone of 50 km, kind: withdrawal, band: {to: 25km}, from: 2015-03-03} # [P] 2
  - {id: z35, name: security zone of 70 km, kind: withdrawal, band: {to: 35km}, from: 2015-03-03} # [P] 2
  - {id: z70, name: security zone of 140 km, kind: withdrawal, band: {to: 70km}, from: 2015-03-03} # [P] 2

weapons: # a calibre "up to and including 120 mm" is below 121mm
  - {id: artillery-100, name: artillery of 100 mm and more, classes: [ARTILLERY], calibre_from: 100mm} # [P] 2
  - {id: artillery-light, name: artillery under 100 mm, classes: [ARTILLERY], calibre_below: 100mm} # [A]
  - {id: mortars, name: mortars up to and including 120 mm, classes: [MORTAR], calibre_below: 121mm} # [A]
  - {id: mortars-heavy, name: "mortars above 120 mm, which are artillery of 100 mm and more", classes: [MORTAR], calibre_from: 121mm} # [P] 2
  - {id: tanks, name: tanks, classes: [TANK]} # [A]
  - {id: rockets, name: multiple-launch rocket systems, classes: [ROCKET_ARTILLERY]} # [P] 2
  - {id: rockets-long, name: "Uragan (220 mm), Smerch and Tornado-S (300 mm)", classes: [ROCKET_ARTILLERY], calibre_from: 220mm} # [P] 2
  - {id: tochka, name: Tochka and Tochka-U, classes: [MISSILE]} # [P] 2

{{end}}

{{define "clauses"}}
  - id: "2" # [P] 2 and [A] together: nearer than 15 km no calibre is allowed, so here it need not be known
    text: No tank, gun, mortar or rocket launcher of any calibre within 15 km of the line.
    act: presence
    classes: [ARTILLERY, MORTAR, ROCKET_ARTILLERY, TANK, MISSILE]
    zones: [z15]
{{- template "defence" .}}
    severity: 3
    from: 2015-11-11
  - id: "2.1" # [A]; the last stage of withdrawal was to end 41 days after 1 October 2015: chosen 11 November
    text: Tanks, artillery under 100 mm and mortars up to and including 120 mm are withdrawn 15 km.
    act: presence
    weapons: [tanks, artillery-light, mortars]
    zones: [z15]
    severity: 3
    from: 2015-11-11
  - id: "3" # [P] 2: to be completed within 14 days of its beginning, at the latest on the second day: chosen 3 March
    text: Artillery of 100 mm and more is withdrawn, for a security zone of 50 km.
    act: presence
    weapons: [artillery-100, mortars-heavy]
    zones: [z25]
    severity: 4
    from: 2015-03-03
  - id: "4" # [P] 2
    text: Multiple-launch rocket systems are withdrawn, for a security zone of 70 km.
    act: presence
    weapons: [rockets]
    zones: [z35]
{{- template "defence" .}}
    severity: 4
    from: 2015-03-03
  - id: "5" # [P] 2
    text: Tornado-S, Uragan, Smerch and Tochka are withdrawn, for a security zone of 140 km.
    act: presence
    weapons: [rockets-long, tochka]
    zones: [z70]
{{- template "defence" .}}
    severity: 5
    from: 2015-03-03
{{- end}}
