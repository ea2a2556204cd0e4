// Package accuracy measures attribution: how many events it finds, how precisely it locates them, whether its stated
// uncertainty is calibrated, and whether lying nations can change a finding. Each figure has a sample size, a 95 %
// interval and a requirement. `truceline evaluate` prints them, and record.json holds those of the release.
//
// There are three sources of simulated scenes. Package testnet/scenario uses other physics than the solver (refraction,
// wind shear, drifting clocks, echoes), to estimate the accuracy in the field. scene.go draws exactly the noise that
// the solver assumes, to compare it with the Cramer-Rao bound. Package internal/battle simulates attacks in which the
// victim must not be accused.
//
// Nodes need not agree on these results, so the package may use any floating-point arithmetic and random generator.
//
// # Terms
//
//   - A group is a named set of measurements. Its function returns one Row for each figure.
//   - A full measurement has the default sample sizes. Config.Scenes scales them.
//   - A night is one run of a scenario.Scenario.
//   - A liar is a nation that reports false evidence. f and e are the global and the local bound on their number.
//   - A region is the 95 % confidence ellipse of an estimated position.
//
// # How the real cases are replayed
//
//   - Border strikes. Five nations report the published back azimuth of a crater field, to 5 degrees, and the
//     published firing position that fits it best (within 10 degrees and 30 km). A direction alone yields no event,
//     so only 20 of 58 fields can be judged: 26 have a direction, and 20 of these a firing position. The border is the
//     eastern edge of the map in contact_line_deepstate, with an uncertainty of 300 m. That value was chosen on these
//     fields, so they are not an independent test of it.
//   - Infrasound. The explosion Humming Roadrunner 5, from five arrays 230 to 470 km away, one per nation. Azimuths
//     have an error of 2.5 degrees, and the celerity is 300 ± 20 m/s.
//   - Range table. The atmosphere is that of American tables of 1935, 15 °C at all heights, over a flat earth that
//     does not rotate.
//   - Live fire. The sensors are assigned to five nations in turn. A shot counts as found within 25 m and 0.25 s. The
//     method was designed on firing positions FP1 to FP3. FP4 and FP5 set one constant: how much more likely an
//     arrival is to be false if it follows another (mostEchoes in attribution/sound). Any four positions give the same
//     value as all five. Every region allows for a common sensor offset of 2.5 m, which was chosen on FP1 to FP3.
//   - Simulated streets. Path delays, echoes and noise match the live-fire recordings in rate and size;
//     testnet/scenario/streets.go has the numbers.
//
// # Limits of the simulated scenes
//
//   - An event counts as found however large its position error is.
//   - The difference between the blasts of guns and mortars, and the common error of seismic stations, were tuned on
//     other scenes from the same generators. Different physics would be a harder test.
//   - Heavy weapons' rounds are heard again where they land. Single rounds without weapon radars all fly at
//     one speed. In the group "weapons", levels vary by 6 dB more between sensors than elsewhere; otherwise the level
//     would separate guns from mortars better than it does over real terrain.
//   - A known blast calibrates the seismic stations for events within 8 km of it. The resulting regions are a fifth
//     smaller, and conservative, because attribution still allows for the delays that were corrected.
//   - The movers' routes and speeds, and the cameras, are drawn anew for each night.
//   - Coverage is tested with 0.5 to 7 microphones per km, shots anywhere in the strips, and various winds. Its rule
//     was tuned on other nights with the same physics. Small arms need more microphones, and are rarely covered.
//     Results for single shots do not carry over to barrages.
//   - Microphones merge blasts that overlap: a blast lasts three periods, and its reverberation fades by 60 dB in
//     half a second. Both figures are assumptions. So are the ways in which a battery varies its arcs (arcs.go).
//
// # Why movements are missed or undecided
//
// A movement stays undecided if a nation's reading of the markings cannot be associated with the track that the other
// nations followed. Some movers, mostly drones, are not found at all.
package accuracy
