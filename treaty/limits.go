package treaty

import "time"

// The size limits, each with the estimate behind it. Check a limit before parsing the bytes that it bounds.
const (
	// MaxNations bounds the members. About 35 are planned, and a full mesh with n signatures per checkpoint is still
	// cheap at 40.
	MaxNations = 40
	// MinNations is the smallest network with f >= 1: n >= 3f+1.
	MinNations = 4

	// MaxRecord bounds one signed record, so that it fits in a ledger entry: C2SP tlog-tiles gives an entry a
	// 16-bit length.
	MaxRecord = 65_535
	// MaxPayload bounds a record's payload. It leaves room in MaxRecord for the headers (under 256 bytes) and one
	// signature (64 bytes, or 2,420 for ML-DSA-44).
	MaxPayload = MaxRecord - 4_096
	// MaxStatements bounds the total size of the contradictory statements in one Misbehaviour. It is MaxPayload minus
	// room for the record's number, time and framing. Two attestations fit unless each cites more than about 700 seals.
	MaxStatements = MaxPayload - 256

	// MaxDetections bounds one node's detections in one window. It is enough for 200 sensors with 20 detections each.
	MaxDetections = 4_096
	// MaxDetection bounds one encoded detection: a human report with 2,048 bytes of text and its numbers.
	MaxDetection = 4_096
	// MaxBatch bounds one revealed batch. 4,096 acoustic detections of about 160 bytes take 640 KiB, and the rest
	// leaves room for long human reports.
	MaxBatch = 2 << 20

	// MaxBehind is the longest delay between a measurement and its seal at which a detection still counts as timely. A
	// later detection may not count as independent evidence.
	MaxBehind = 200 * time.Second

	// MaxCites bounds the detections that one incident or attestation cites. It is enough for 25 from each of 40
	// nations. Their citations take about 5 KiB: 40 seals x 34 bytes + 1,000 indexes x 3 bytes.
	MaxCites = 1_024
	// MaxCitedSeals bounds the seals that one record cites. It is enough for 24 windows of 2 s from each of 40 nations.
	// Sound travels 15 km in that time.
	MaxCitedSeals = 960

	// MaxReasons bounds the reason codes of one assessment.
	MaxReasons = 16
	// MaxText bounds one free text in signed bytes (remark, report, clause).
	MaxText = 2_048
	// MaxName bounds one identifier (sensor, clause, zone).
	MaxName = 64

	// MaxRemarks bounds, under rules 2, the remarks (free-text records) of one nation between two HourlyCount entries.
	// Remarks that withdraw a verdict have a separate quota. People write a few remarks an hour, and a node files three
	// coverage reports a day.
	MaxRemarks = 500

	// MaxNotice bounds an encoded notice: two names and eight numbers.
	MaxNotice = 256
	// MaxFilings bounds the notices of one nation that are kept at once. It is enough for two weeks of daily notices
	// for three firing ranges.
	MaxFilings = 50

	// LongestInquiry bounds InquiryTerms.Within.
	LongestInquiry = 30 * 24 * time.Hour
	// MaxInquiries bounds the unfinished inquiries that one nation has requested, whether they have opened yet or not.
	// It is enough for two a day for 30 days.
	MaxInquiries = 64
	// MaxInquiryExhibits bounds one nation's exhibits in one inquiry, and MaxDeterminations its determinations.
	MaxInquiryExhibits = 256
	MaxDeterminations  = 32
	// MaxOpenExhibits and MaxOpenExhibitBytes bound one nation's exhibits in all requested and open inquiries.
	MaxOpenExhibits           = 2_048
	MaxOpenExhibitBytes int64 = 128 * MaxExhibitFile
	// MaxExhibitFile bounds the file of one exhibit.
	MaxExhibitFile = 512 << 20
	// MaxCitedExhibits bounds the exhibits that one determination cites. 128 references of 73 bytes and the officer's
	// reasons fit in one Statement, the public log's form of a record.
	MaxCitedExhibits = 128
	// MaxFootprint bounds the vertices of InquiryExhibit.Footprint, the outline of the area that an exhibit shows.
	MaxFootprint = 64
	// maxLabel bounds an exhibit's file name, media type and producer.
	maxLabel = 255
	// maxSubject bounds the verdict in a request for an inquiry. It is enough for a verdict that quotes a clause, lists
	// 40 nations and describes a flight.
	maxSubject = 12 << 10
	// maxSubjects bounds that verdict together with the further breaches that the request covers: about 450 rounds. It
	// leaves room in the inquiry's ledger entry for the question, a summary and 40 votes of 180 bytes.
	maxSubjects = 49 << 10

	// MaxAccord bounds an accord's canonical encoding. A line of 3,000 vertices takes 60 KiB, and three keys for each
	// of 40 nations take 6 KiB.
	MaxAccord = 1 << 20
	// MaxAccordFile bounds the YAML or GeoJSON that people write: 4 characters for each canonical byte.
	MaxAccordFile = 4 << 20
	// MaxFounding bounds a founding document: an accord and MaxNations signatures of under 512 bytes.
	MaxFounding = MaxAccord + MaxNations*512 + 64
	// MaxVertices bounds the vertices of one line or of one zone's polygon. The published line of contact has about
	// 2,900.
	MaxVertices = 20_000
	// MaxClauses bounds the clauses of an accord, including subclauses.
	MaxClauses = 256
	// MaxZones bounds the zones of an accord, and also its lines.
	MaxZones = 256
	// MaxWeapons bounds the kinds of weapon in an accord. It is enough for every weapon class at three calibres.
	MaxWeapons = 64

	// MaxVote bounds one finality message. A round change carries one prepare certificate of MaxNations signatures (40
	// x 72 = 2,880 bytes). The largest message is the Proposal of a checkpoint, which carries MaxNations such round
	// changes (40 x 3.2 KiB = 128 KiB).
	MaxVote = 192 << 10
	// MaxCertificate bounds a certificate: 40 signatures and one checkpoint.
	MaxCertificate = 8 << 10
	// MaxViewChange bounds a signed view change: header (256), payload (8), signature (64), framing.
	MaxViewChange = 384
	// MaxHead bounds a signed Head, a leader's hash of its log: header (256), payload (100), signature (64), framing.
	MaxHead = 512
	// MaxReceipt bounds a signed Receipt, a leader's promise to order a record: header (256), payload (60), signature
	// (64), framing.
	MaxReceipt = 512
	// MaxOmission bounds the proof that a ledger omits a record: a certificate and two Merkle paths of 64 hashes.
	MaxOmission = MaxCertificate + 2*64*36 + 64
	// MaxCheckpointNote bounds a cosigned checkpoint: 41 signature lines of about 200 bytes.
	MaxCheckpointNote = 32 << 10
	// MaxProof bounds a tlog-proof: 63 hashes of 45 characters and the checkpoint.
	MaxProof = 48 << 10
	// MaxPolicy bounds a C2SP policy file, which has a line for each of 40 nations' keys, and one line with all 40
	// names.
	MaxPolicy = 64 << 10

	// maxIndex bounds sequence numbers, log indexes and log sizes. Package tlog loops for ever on a larger tree.
	maxIndex = 1 << 62
)
