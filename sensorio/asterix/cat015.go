package asterix

// cat015 returns the data items of category 015, INCS Target Reports, edition 1.2 of 1 May 2024. INCS stands for
// independent non-cooperative sensors, which need no signal from the target: radars of any kind, passive radars and
// cameras.
func cat015() []item {
	return []item{
		fixedItem("010", "SAC:8 SIC:8"),
		fixedItem("000", "MT:7 RG"),
		fixedItem("015", ":8"),
		extendedItem("020", "MOMU:2 TTAX:2 SCD:2 _"),
		repetitiveFXItem("030", ":7"),
		fixedItem("145", ":24"), // time of day in units of 1/128 s
		fixedItem("161", ":16"),
		extendedItem("170", "BIZ BAZ TUR _ CSTP CSTH CNF"),
		fixedItem("050", "_:2 UPD:14"),
		compoundItem("270", fixedItem("LEN", ":16"), fixedItem("WDT", ":16"), fixedItem("HGT", ":16"),
			fixedItem("ORT", ":16")),
		repetitiveItem("300", "CLS:9 PRB:7"),
		fixedItem("400", "PID:16 ON:24"),
		compoundItem(
			"600",
			fixedItem("P84", "LATITUDE:32s LONGITUDE:32s"),    // units of 180/2^31 degree
			fixedItem("HPR", "RSHPX:16 RSHPY:16 CORSHPXY:8s"), // units of 0.5 m
			// standard deviations in units of 0.25 m, and their correlation in units of 1/128
			fixedItem("HPP", "SDHPX:16 SDHPY:16 COSDHPXY:8s"),
		),
		compoundItem(
			"601",
			fixedItem("GH", ":24s"), // geometric height in cm above the ellipsoid
			fixedItem("RSGH", ":24"), fixedItem("SDGH", ":24"), fixedItem("CI6", "UCI6:12 LCI6:12"),
			fixedItem("CI9", "UCI9:12 LCI9:12"),
			fixedItem("COGHHP", "X:8s Y:8s"), fixedItem("COGHHV", "X:8s Y:8s"), fixedItem("COGHHA", "X:8s Y:8s"),
		),
		compoundItem(
			"602",
			fixedItem("HV", "X:20s Y:20s"), fixedItem("RSHV", "X:16 Y:16 CORSHVXY:8s"),
			fixedItem("SDHV", "X:16 Y:16 COHVXY:8s"),
			fixedItem("COHVHP", "COHVXHPX:8s COHVXHPY:8s COHVYHPX:8s COHVYHPY:8s"),
		),
		compoundItem(
			"603",
			fixedItem("HA", "X:12s Y:12s"), fixedItem("SDHA", "X:12 Y:12 COHAXY:8s"),
			fixedItem("COHAHP", "COHAXHPX:8s COHAXHPY:8s COHAYHPX:8s COHAYHPY:8s"),
			fixedItem("COHAHV", "COHAXHVX:8s COHAXHVY:8s COHAYHVX:8s COHAYHVY:8s"),
		),
		compoundItem(
			"604",
			fixedItem("VV", ":24s"), fixedItem("RSVV", ":16"), fixedItem("SDVV", "SDVV:16 COVVGH:8s"),
			fixedItem("COVVHP", "X:8s Y:8s"),
			fixedItem("COVVHV", "X:8s Y:8s"),
			fixedItem("COVVHA", "X:8s Y:8s"),
		),
		compoundItem(
			"605",
			fixedItem("VA", ":16s"), fixedItem("RSVA", "SDVA:16 COVAGH:8s COVAVV:8s"), fixedItem("COVAHP", "X:8s Y:8s"),
			fixedItem("COVAHV", "X:8s Y:8s"),
			fixedItem("COVAHA", "X:8s Y:8s"),
		),
		repetitiveItem("480", ":40"),
		compoundItem(
			"625",
			fixedItem("R", ":24s"), // range in units of 0.1 m
			fixedItem("RSR", ":24"), fixedItem("SDR", ":24"), fixedItem("RR", ":24s"), fixedItem("RSRR", ":24"),
			fixedItem("SDRR", "SDRR:24 CORRR:8s"), fixedItem("RA", ":16s"),
			fixedItem("SDRA", "SDRA:16 CORAR:8s CORARR:8s"),
		),
		compoundItem(
			"626",
			fixedItem("DV", ":24s"), fixedItem("SDDV", ":16"), fixedItem("DA", ":16s"),
			fixedItem("SDDA", "SDDA:16 CODADV:8s"),
			fixedItem("CODVR", ":8s"), fixedItem("CODVRR", ":8s"),
			fixedItem("CODVRA", ":8s"), fixedItem("CODAR", ":8s"), fixedItem("CODARR", ":8s"),
			fixedItem("CODARA", ":8s"),
		),
		compoundItem(
			"627",
			fixedItem("AZ", ":16"), // azimuth from true north in units of 360/2^16 degree
			fixedItem("RSAZ", ":16"),
			fixedItem("SDAZ", ":16"), // standard deviation in units of 45/2^16 degree
			fixedItem("AZR", ":16s"), fixedItem("SDAZR", "SDAZR:16 COAZRAZ:8s"), fixedItem("AZEX", "S:16 E:16"),
		),
		compoundItem(
			"628",
			fixedItem("EL", ":16s"), // elevation in units of 180/2^16 degree
			fixedItem("RSEL", ":16"),
			fixedItem("SDEL", ":16"), // standard deviation in units of 45/2^16 degree
			fixedItem("ER", ":16s"), fixedItem("SDER", "SDELR:16 COELREL:8s"), fixedItem("ELEX", "S:16s E:16s"),
		),
		compoundItem("630", fixedItem("DPP", ":8s"), fixedItem("DPS", ":8s"), fixedItem("RPP", "_:7 RPP:9s"),
			fixedItem("RPS", ":8s")),
		repetitiveItem("631", "AZCON:16 ELCON:16s RGCONSTOP:16 RGCONSTART:16"),
		explicitItem("SP"),
	}
}
