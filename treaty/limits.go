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
	// MaxPayload leaves room in MaxRecord for headers (under 256 bytes) and one signature (64; 2,420 for ML-DSA-44).
	MaxPayload = MaxRecord - 4_096
	// MaxStatements bounds the statements of one Misbehaviour: MaxPayload less the record's number, time and framing.
	// Two attestations fit unless each cites more than about 700 seals.
	MaxStatements = MaxPayload - 256

	// MaxDetections bounds one node's detections in one window: 200 sensors x 20 arrivals.
	MaxDetections = 4_096
	// MaxDetection bounds one encoded detection: a human report with 2,048 bytes of text and its numbers.
	MaxDetection = 4_096
	// MaxBatch bounds one revealed batch. 4,096 arrivals of about 160 bytes are 640 KiB; long reports share the rest.
	MaxBatch = 2 << 20

	// MaxBehind is the longest delay between a measurement and its seal at which a detection still counts as timely.
	MaxBehind = 200 * time.Second

	// MaxCites bounds the detections one incident or attestation names: 40 nations x 25.
	// 40 seals x 34 bytes + 1,000 indexes x 3 bytes is about 5 KiB.
	MaxCites = 1_024
	// MaxCitedSeals bounds the seals that one record cites: 40 nations x 24 windows of 2 s, in which sound travels 15
	// km.
	MaxCitedSeals = 960

	// MaxReasons bounds the reason codes of one assessment.
	MaxReasons = 16
	// MaxText bounds one free text in signed bytes (remark, report, clause).
	MaxText = 2_048
	// MaxName bounds one identifier (sensor, clause, zone).
	MaxName = 64

	// MaxRemarks bounds, under rules 2, the remarks of one nation between two hourly counts. Withdrawals have a quota
	// of their own. People write a few remarks an hour, and a node three a day on coverage.
	MaxRemarks = 500

	// MaxNotice bounds an encoded notice: two names and eight numbers.
	MaxNotice = 256
	// MaxFilings bounds the notices of one nation that are kept at once: daily notices for three firing ranges for two
	// weeks.
	MaxFilings = 50

	// LongestInquiry bounds InquiryTerms.Within.
	LongestInquiry = 30 * 24 * time.Hour
	// MaxInquiries bounds the requested and open inquiries that one nation has joined: two a day for 30 days.
	MaxInquiries = 64
	// MaxInquiryExhibits bounds one nation's exhibits in one inquiry, and MaxDeterminations its determinations.
	MaxInquiryExhibits = 256
	MaxDeterminations  = 32
	// MaxOpenExhibits and MaxOpenExhibitBytes bound one nation's exhibits in all requested and open inquiries.
	MaxOpenExhibits           = 2_048
	MaxOpenExhibitBytes int64 = 128 * MaxExhibitFile
	// MaxExhibitFile bounds the file of one exhibit.
	MaxExhibitFile = 512 << 20
	// MaxCitedExhibits bounds the exhibits of one determination: 128 x 73 bytes and the reasons fit in a statement.
	MaxCitedExhibits = 128
	// MaxFootprint bounds the vertices of an exhibit's footprint.
	MaxFootprint = 64
	// maxLabel bounds an exhibit's file name, media type and producer.
	maxLabel = 255
	// maxSubject bounds the verdict in a request for an inquiry: a clause's text, 40 nations and a flight.
	maxSubject = 12 << 10

	// MaxAccord bounds an accord's canonical bytes: a 3,000-vertex line is 60 KiB, 40 nations x 3 keys 6 KiB.
	MaxAccord = 1 << 20
	// MaxAccordFile bounds the YAML or GeoJSON that people write: 4 characters for each canonical byte.
	MaxAccordFile = 4 << 20
	// MaxFounding bounds a founding document: an accord and MaxNations signatures of under 512 bytes.
	MaxFounding = MaxAccord + MaxNations*512 + 64
	// MaxVertices bounds one line or ring: the published line of contact has about 2,900.
	MaxVertices = 20_000
	// MaxClauses bounds the clauses of an accord, including subclauses.
	MaxClauses = 256
	// MaxZones bounds the zones of an accord, and also its lines.
	MaxZones = 256
	// MaxWeapons bounds the kinds of weapon: every class at three calibres.
	MaxWeapons = 64

	// MaxVote bounds one finality message: a wish carries one prepare certificate of MaxNations signatures
	// (40 x 72 = 2,880) and a proposal MaxNations wishes that each carry one: 40 x 3.2 KiB = 128 KiB.
	MaxVote = 192 << 10
	// MaxCertificate bounds a certificate: 40 signatures and one checkpoint.
	MaxCertificate = 8 << 10
	// MaxViewChange bounds a signed view change: header (256), payload (8), signature (64), framing.
	MaxViewChange = 384
	// MaxHead bounds a signed head: header (256), payload (100), signature (64), framing.
	MaxHead = 512
	// MaxReceipt bounds a signed receipt: header (256), payload (60), signature (64), framing.
	MaxReceipt = 512
	// MaxOmission bounds the proof that a ledger omits a record: a certificate and two Merkle paths of 64 hashes.
	MaxOmission = MaxCertificate + 2*64*36 + 64
	// MaxCheckpointNote bounds a cosigned checkpoint: 41 signature lines of about 200 bytes.
	MaxCheckpointNote = 32 << 10
	// MaxProof bounds a tlog-proof: 63 hashes of 45 characters and the checkpoint.
	MaxProof = 48 << 10
	// MaxPolicy bounds a policy file: 40 witness lines and a group line of 40 names.
	MaxPolicy = 64 << 10

	// maxIndex bounds sequence numbers, log indexes and log sizes. Package tlog loops for ever on a larger tree.
	maxIndex = 1 << 62
)
