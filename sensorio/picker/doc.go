// Package picker finds onsets in waveforms, with their uncertainty and, for an array, their direction.
//
//	samples -> band -> energy -> short / long average (trigger) -> AIC (onset) -> Pick
//	picks or waveforms of an array's elements -> lags -> plane wave -> Direction
//
// The trigger is the recursive STA/LTA of Allen (1978) and Withers et al. (1998). The onset is the minimum of Akaike's
// criterion (Maeda 1985), and the sigma is the criterion's spread, widened for slow signals.
//
// Memory and work are bounded, and the picks do not depend on the block size. At least 68 % of synthetic onsets lie
// within one sigma (TestSigma). The caller adds the clock's error.
package picker
