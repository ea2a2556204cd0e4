package api

const (
	ChunkSize    = chunkSize
	DefaultBurst = burstSeconds * defaultPerSecond
	MaxURL       = maxURL
)

type Problem = problem
