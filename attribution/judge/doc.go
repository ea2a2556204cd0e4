// Package judge decides: on whose ground an event was, which clause it breaks, and whether that is sure enough to say.
//
// It promises that a finding is found again without the evidence of any e of the nations that it rests on; of more than
// ten, without the e that do most for each of its grounds (sound.Shot.MostSupporting), or in panels (panels.go). A shot
// must then be found at the same place, too. It finds no events: packages sound, sight and flight do.
package judge
