package asterix

// cat034 returns the data items of category 034, Monoradar Service Messages, edition 1.29 of 15 March 2021. These
// messages report a radar's status, and mark each time its antenna passes north.
func cat034() []item {
	return []item{
		fixedItem("010", "SAC:8 SIC:8"),
		fixedItem("000", ":8"),
		fixedItem("030", ":24"), // time of day in units of 1/128 s
		fixedItem("020", ":8"),
		fixedItem("041", ":16"),
		compoundItem(
			"050",
			fixedItem("COM", "NOGO RDPC RDPR OVLRDP OVLXMT MSC TSV _"), item{}, item{},
			fixedItem("PSR", "ANT CHAB:2 OVL MSC _:3"), fixedItem("SSR", "ANT CHAB:2 OVL MSC _:3"),
			fixedItem("MDS", "ANT CHAB:2 OVLSUR MSC SCF DLF OVLSCF OVLDLF _:7"),
		),
		compoundItem(
			"060",
			fixedItem("COM", "_ REDRDP:3 REDXMT:3 _"), item{}, item{},
			fixedItem("PSR", "POL REDRAD:3 STC:2 _:2"), fixedItem("SSR", "REDRAD:3 _:5"),
			fixedItem("MDS", "REDRAD:3 CLU _:4"),
		),
		repetitiveItem("070", "TYP:5 COUNT:11"),
		fixedItem("100", "RHOST:16 RHOEND:16 THETAST:16 THETAEND:16"),
		fixedItem("110", ":8"),
		fixedItem("120", "HGT:16s LAT:24s LON:24s"),
		fixedItem("090", "RNG:8s AZM:8s"),
		explicitItem("RE"),
		explicitItem("SP"),
	}
}

// cat048 returns the data items of category 048, Monoradar Target Reports, edition 1.32 of 1 July 2024. These reports
// hold the plots (single measurements of a target) and the tracks of one radar.
func cat048() []item {
	return []item{
		fixedItem("010", "SAC:8 SIC:8"),
		fixedItem("140", ":24"), // time of day in units of 1/128 s
		extendedItem(
			"020",
			"TYP:3 SIM RDP SPI RAB "+
				"TST ERR XPP ME MI FOEFRI:2 "+
				"ADSB/EP ADSB/VAL SCN/EP SCN/VAL PAI/EP PAI/VAL _ "+
				"ACASXV/EP ACASXV/VAL:4 POXPR/EP POXPR/VAL "+
				"POACT/EP POACT/VAL DTFXPR/EP DTFXPR/VAL DTFACT/EP DTFACT/VAL _ "+
				"IRMXPR/EP IRMXPR/VAL IRMACT/EP IRMACT/VAL _:3",
		),
		fixedItem("040", "RHO:16 THETA:16"), // range in 1/256 nautical mile, azimuth in 360/2^16 degree
		fixedItem("070", "V G L _ MODE3A:12"),
		fixedItem("090", "V G FL:14s"),
		compoundItem("130", fixedItem("SRL", ":8"), fixedItem("SRR", ":8"), fixedItem("SAM", ":8s"),
			fixedItem("PRL", ":8"), fixedItem("PAM", ":8s"),
			fixedItem("RPD", ":8s"), fixedItem("APD", ":8s")),
		fixedItem("220", ":24"),
		fixedItem("240", ":48"),
		repetitiveItem("250", "MBDATA:56 BDS1:4 BDS2:4"),
		fixedItem("161", "_:4 TRN:12"),
		fixedItem("042", "X:16s Y:16s"),
		fixedItem("200", "GSP:16 HDG:16"),
		extendedItem("170", "CNF RAD:2 DOU MAH CDM:2 TRE GHO SUP TCC _:3"),
		fixedItem("210", "SIGX:8 SIGY:8 SIGV:8 SIGH:8"),
		repetitiveFXItem("030", ":7"),
		fixedItem("080", "_:4 QA4 QA2 QA1 QB4 QB2 QB1 QC4 QC2 QC1 QD4 QD2 QD1"),
		fixedItem("100", "V G _:2 MODEC:12 _:4 QC1 QA1 QC2 QA2 QC4 QA4 QB1 QD1 QB2 QD2 QB4 QD4"),
		fixedItem("110", "_:2 3DH:14s"), // height above sea level in units of 25 ft
		compoundItem("120", fixedItem("CAL", "D _:5 CAL:10s"), repetitiveItem("RDS", "DOP:16 AMB:16 FRQ:16")),
		fixedItem("230", "COM:3 STAT:3 SI _ MSSC ARC AIC B1A B1B:4"),
		fixedItem("260", ":56"),
		fixedItem("055", "V G L MODE1:5"),
		fixedItem("050", "V G L _ MODE2:12"),
		fixedItem("065", "_:3 QA4 QA2 QA1 QB2 QB1"),
		fixedItem("060", "_:4 QA4 QA2 QA1 QB4 QB2 QB1 QC4 QC2 QC1 QD4 QD2 QD1"),
		explicitItem("SP"),
		explicitItem("RE"),
	}
}
