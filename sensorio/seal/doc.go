// Package seal cuts a node's detections into windows of ingest time, and commits to each window before it is revealed.
//
// Windows are sealed in ascending order, once each, after their end. Every detection leaves in exactly one batch, in
// the order added. Detections beyond treaty.MaxDetections or treaty.MaxBatch move to the next window.
//
// A measurement is sealed in the window of its arrival. A status waits for the next seal, at most until the end of the
// minute. Every seal takes all statuses that have arrived, so waiting does not change the evidence up to a window that
// all nations seal. Backdate moves a backlog to the windows of its measurements, and so changes its order.
//
// The package is pure: time, salt and the previous seal's id are arguments. The caller syncs the batch, syncs the
// signed seal, sends it, and then informs sensorio.Intake.
package seal
