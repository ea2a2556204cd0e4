// Package wav reads WAV (RIFF and RF64) and raw PCM, with the time of each sample, and finds pulses with package
// picker. docs/integrators/formats.md has the interpretation, and StartOf the recorders' metadata.
//
// A picker needs earlier samples, and a decoder must be stateless. So pulses are picked before the raw log, which
// stores each with the sound around it.
//
// Memory is bounded whatever the header claims. A truncated file yields its samples and then an error. Samples are
// fractions of full scale.
package wav
