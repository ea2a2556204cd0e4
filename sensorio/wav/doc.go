// Package wav reads WAV (RIFF and RF64) and raw PCM audio, with the time of each sample. It uses package picker to find
// pulses: impulsive sounds such as shots. docs/integrators/formats.md has the interpretation. StartOf finds a
// recording's start time.
//
// Finding a pulse requires the earlier samples, but a decoder must be stateless. So pulses are found before anything is
// stored, and the raw log stores each pulse with an excerpt of the audio around it.
//
// A frame is one sample of each channel. Samples are fractions of full scale. Memory is bounded whatever the header
// claims. A truncated file yields its samples and then an error.
//
// A pulse's period is not reported: behind the picker's filter of 150 Hz, a howitzer has the period of a rifle.
package wav
