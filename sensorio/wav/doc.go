// Package wav reads WAV (RIFF and RF64) and raw PCM, with the time of each sample, and finds pulses with package
// picker. docs/integrators/formats.md has the interpretation. StartOf finds a recording's start time.
//
// A frame is one sample of each channel, and a pulse is an impulsive sound such as a shot. A picker needs earlier
// samples, and a decoder must be stateless. So pulses are picked before the raw log, which stores each with an excerpt
// of the audio around it.
//
// Memory is bounded whatever the header claims. A truncated file yields its samples and then an error. Samples are
// fractions of full scale.
package wav
