package asterix

// cat205 returns the items of Radio Direction Finder Reports, edition 1.0 of 17 March 2020.
func cat205() []item {
	return []item{
		fixedItem("010", "SAC:8 SIC:8"),
		fixedItem("015", ":8"),
		fixedItem("000", ":8"),
		fixedItem("030", ":24"), // time of day in units of 1/128 s
		fixedItem("040", ":8"),
		fixedItem("090", ":56"),
		fixedItem("050", "LAT:32s LON:32s"), // units of 180/2^25 degree
		fixedItem("060", "X:24s Y:24s"),
		fixedItem("070", ":16"), // bearing from true north in units of 0.01 degree
		fixedItem("080", ":16"),
		fixedItem("100", ":8"),
		fixedItem("110", ":8"), // uncertainty radius in units of 100 m
		repetitiveItem("120", ":8"),
		fixedItem("130", "LAT:32s LON:32s"),
		fixedItem("140", "X:24s Y:24s"),
		fixedItem("150", ":8"),
		fixedItem("160", ":16"),
		fixedItem("170", ":8"),
		fixedItem("180", ":16s"),
		fixedItem("190", ":8"),
		fixedItem("200", ":16s"), // elevation in units of 0.01 degree
		explicitItem("SP"),
	}
}
