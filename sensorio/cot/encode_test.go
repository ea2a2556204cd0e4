package cot

// AppendDatagram appends e to b as a protobuf UDP datagram.
func AppendDatagram(b []byte, e *Event) []byte {
	return AppendProto(append(b, takMagic, 1, takMagic), e)
}
