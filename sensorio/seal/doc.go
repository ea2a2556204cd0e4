// Package seal groups a node's detections into windows by their time of arrival, and computes each window's seal, which
// commits to the detections before they are revealed.
//
// Windows are sealed in ascending order, once each, after their end. Every detection goes into exactly one batch, in
// the order in which it was added. Detections beyond treaty.MaxDetections or treaty.MaxBatch move to the next window.
//
// A measurement is sealed in the window of its arrival. A sensor's status report causes no seal of its own: it waits
// for the next seal, at most until the end of the minute. Every seal includes all status reports that have arrived. So
// when all nations seal a window, the evidence up to that window is the same as if no report had waited.
//
// [Sealer.Backdate] is the exception to the order of arrival. It moves a backlog of detections to the windows in which
// they were measured.
//
// The package is pure: time, salt and the previous seal's id are arguments. The caller syncs the batch, syncs the
// signed seal, sends the seal, and then informs sensorio.Intake.
package seal
