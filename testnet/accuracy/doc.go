// Package accuracy measures the accuracy of attribution: how many events it finds, how near it places them, whether what it
// says of its own uncertainty is true, and whether liars can turn a finding. Each figure comes with its sample size, a
// 95 % interval and what it must be; docs/public/accuracy.md lists them, `truceline evaluate` prints them.
//
// Package battle, below this one, plays attacks in which the attacked side must not be accused. For guns there are two
// kinds of scenes.
//
// Those of testnet/feed use other physics than the solver (bent rays, wind with height,
// drifting clocks, echoes) and say how good it is on something like the world. Those of scene.go draw exactly the noise
// that the solver assumes, and say how far it is from the best that anybody could do with that noise (Cramer-Rao).
//
// Floats and generators are free here: nothing of this is agreed on by nodes.
//
// # How the real cases are played
//
//   - Border strikes. Five nations read the published back azimuth of a field of craters, to 5 degrees, and find the
//     published firing position that lies best on that line (within 10 degrees and 30 km). A direction alone makes no
//     event, so only 20 of 58 fields can be judged: 26 have a direction, 20 of these such a position. The border is the
//     eastern edge of the map in contact_line_deepstate, taken to be sure to 300 m. That width was chosen on these
//     fields, so they are not an independent test of it.
//   - Infrasound. Humming Roadrunner 5, from five arrays 230 to 470 km away, each a nation's: azimuths to 2.5 degrees,
//     celerity 300 ± 20 m/s.
//   - Range table. Under the air that American tables of 1935 assume, 15 °C throughout, on a flat earth that stands
//     still.
//   - Live fire. Five nations share the sensors by turns. A shot counts as found within 25 m and 0.25 s. The method was
//     designed while looking at FP1 to FP3. FP4 and FP5 chose one constant: how much likelier an arrival is false that
//     follows another (mostEchoes of attribution/sound). Any four positions choose it as all five do. Every region
//     allows for 2.5 m by which all sensors may be off together; that was chosen on FP1 to FP3.
//   - Made-up houses. Detours, echoes and noise are as often and as large as the live-fire recordings have them;
//     testnet/feed/streets.go has the numbers.
//
// # What the made-up scenes leave open
//
//   - An event counts as found wherever it was placed.
//   - How much guns' and mortars' blasts differ, and what seismic stations are off by together, was chosen on other
//     nights and scenes of the same making: new physics would test them harder.
//   - Heavy weapons' rounds are heard again where they land, on the other side, as they would be. But all fly at one
//     speed: when they land says nothing of their weapon here. How loud a blast is differs by 6 dB more from sensor to
//     sensor than in other scenes, or loudness would tell guns from mortars better than it does over real country.
//   - A known blast corrects what stations feel within 8 km of it. The regions of that are a fifth smaller and hold the
//     truth more often than they need: attribution still allows for the ground that is corrected.
//   - Ways, speeds and cameras of who moves are drawn for each night.
//   - Coverage has one microphone in 2 km to 7 a km, shots anywhere in the strips and other winds. Its rule was chosen
//     on other nights of the same physics. Small arms are covered hardly anywhere: that takes more microphones. Single
//     shots say nothing of barrages.
//
// # Why movements are missed or undecided
//
// Though markings were read, some nation's reading cannot be brought to the thing that the others followed. Other
// things are not found at all, mostly drones.
package accuracy
