// Package barrage groups verdicts for readers: thirty shells of one battery are thirty verdicts and one barrage.
//
// The grouping, called a reading, is an aid and not a finding. It is computed from the verdicts alone, in linear time
// and independently of their order. It names only parties that the verdicts name. If several launches fit an impact, it
// lists them all.
package barrage
