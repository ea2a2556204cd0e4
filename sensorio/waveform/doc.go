// Package waveform finds onsets, the arrival times of seismic and acoustic waves, in miniSEED records.
//
// A picker needs earlier samples, and a decoder must be stateless. So onsets are picked before the raw log, which
// stores each with the records around it. A record is acknowledged only when its onsets are stored and the picker no
// longer needs it. After a crash the server therefore resends enough, and an onset that is found twice has the same
// native ID.
//
// Missing and dead samples become gaps. Unreadable records, and those of unknown channels, become dead letters. An
// array counts as one sensor: its first element is picked, and all elements give the back azimuth. A record's position
// comes from the inventory's epoch, the period of constant metadata, that contains the record's time.
package waveform
