package asterix

// cat129 returns the data items of category 129, UAS Identification Reports, edition 1.2 of 12 June 2019, in which
// drones identify themselves.
//
// The specification contradicts itself on the size of item 120 (risk levels): one octet in its table, three in its
// text. Without that size, a parser cannot find the items that follow item 120. So this list omits item 120, and an
// ASTERIX record that contains that item is rejected.
func cat129() []item {
	return []item{
		fixedItem("010", "SAC:8 SIC:8"),
		fixedItem("015", "DAC:8 DIC:8"),
		fixedItem("020", ":24"),
		fixedItem("030", ":24"),
		fixedItem("040", "1:48 2:48"), // serial number: twelve characters in two halves
		fixedItem("050", ":16"),
		fixedItem("070", ":24"),             // time of day in units of 1/128 s
		fixedItem("080", "LAT:32s LON:32s"), // units of 180/2^30 degree
		fixedItem("090", ":24s"),            // altitude above sea level in units of 0.1 m
		fixedItem("100", ":24s"),
		fixedItem("110", ":16"), // 50 % error radius in metres; 0 means unknown
		{},
		explicitItem("SP"),
		fixedItem("185", "X:20s Y:20s"),
		fixedItem("220", "_:4 VV:20s"),
	}
}
