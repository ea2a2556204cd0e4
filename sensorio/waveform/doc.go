// Package waveform finds onsets, the arrival times of seismic and acoustic waves, in miniSEED records (blocks of
// samples).
//
// The detector of onsets, called a picker, needs earlier samples, but a decoder must be stateless. So onsets are found
// before anything is stored, and the raw log stores each onset with the records around it. A record is acknowledged
// only when its onsets are stored and the picker no longer needs it. After a crash the server therefore resends all
// records that are still needed. An onset that is found again has the same NativeID, and is dropped as a duplicate.
//
// Missing, constant and non-finite samples are reported as gaps. Unreadable records, and those of unknown channels,
// become dead letters. An array counts as one sensor: onsets are found on its first element, and all elements together
// give the direction of the wave.
//
// Sensors' positions come from the inventory, a StationXML file. It describes each channel in epochs (periods of
// unchanged metadata), and each record uses the epoch that contains its time.
//
// An onset during calibration is a TEST. With the flags for spikes or glitches it is at most 40 % sure, and a
// questionable time widens its error. The flags for clipping, padding and leap seconds, the digitiser's own detections
// and the stages of a response are not read.
package waveform
