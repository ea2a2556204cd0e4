package feed

type AtomFeed = atomFeed
