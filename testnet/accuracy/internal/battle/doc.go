// Package battle simulates attacks of party A on party B, and what imperfect sensors report of them.
//
// The scenes describe physical events: what flies where, what explodes, who fires. They share no code and no constant
// with attribution. Each scene draws its own terrain, weather, sensor layout and sensor quality from a seed.
//
// The contact line is the parallel of 48 degrees north, as in treatytest.Accord; A holds the north.
//
// # Sensors
//
// Every nation has two to seven microphones, one air radar, one camera, one weapon radar, one ground radar and one
// observation post, of which a scene switches on a random part. Classifiers err:
//
//   - up to 10 % of the reports of a detonation call it a launch, and in half of all scenes no sensor ever says IMPACT;
//   - up to half of the reports of a grenade call it a shot;
//   - a launch is recognized by half of the microphones, or by all of them, as the scene draws it;
//   - a drone has no markings, or its victim's.
//
// Errors are independent from sensor to sensor. Terrain masks nothing.
//
// # Scenes on the ground
//
// These have a longer front, with terrain, fog, common errors of the cameras, and a liar. front.go has the sensors, and
// ground.go the scenes.
package battle
