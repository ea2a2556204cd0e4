package asterix

// cat062 returns the items of SDPS Track Messages, edition 1.21 of 5 June 2025: tracks that a surveillance data
// processing system (SDPS) has fused from many sensors.
func cat062() []item {
	return []item{
		fixedItem("010", "SAC:8 SIC:8"),
		{},
		fixedItem("015", ":8"),
		fixedItem("070", ":24"),             // time of day in units of 1/128 s
		fixedItem("105", "LAT:32s LON:32s"), // units of 180/2^25 degree
		fixedItem("100", "X:24s Y:24s"),     // units of 0.5 m
		fixedItem("185", "VX:16s VY:16s"),
		fixedItem("210", "AX:8s AY:8s"),
		fixedItem("060", "V G CH _ MODE3A:12"),
		fixedItem("245", "STI:2 _:6 CHR:48"),
		aircraftDerivedData(),
		fixedItem("040", ":16"),
		extendedItem(
			"080",
			"MON SPI MRH SRC:3 CNF "+
				"SIM TSE TSB FPC AFF STP KOS "+
				"AMA MD4:2 ME MI MD5:2 "+
				"CST PSR SSR MDS ADS SUC AAC "+
				"SDS:2 EMS:3 PFT FPLT "+
				"DUPT DUPF DUPM SFC IDD IEC MLAT "+
				"M5I _:6",
		),
		compoundItem(
			"290", fixedItem("TRK", ":8"), fixedItem("PSR", ":8"), fixedItem("SSR", ":8"), fixedItem("MDS", ":8"),
			fixedItem("ADS", ":16"),
			fixedItem("ES", ":8"), fixedItem("VDL", ":8"),
			fixedItem("UAT", ":8"), fixedItem("LOP", ":8"), fixedItem("MLT", ":8"),
		),
		fixedItem("200", "TRANS:2 LONG:2 VERT:2 ADF _"),
		octetSubfields(
			"295", "MFL MD1 MD2 MDA MD4 MD5 MHG IAS TAS SAL FSS TID COM SAB ACS BVR GVR RAN TAR TAN GSP VUN MET EMC POS GAL PUN MB IAR MAC BPS",
		),
		fixedItem("136", ":16s"),
		fixedItem("130", ":16s"), // height above the ellipsoid in units of 6.25 ft
		fixedItem("135", "QNH CTB:15s"),
		fixedItem("220", ":16s"),
		flightPlanData(),
		extendedItem("270", "LENGTH:7 ORIENTATION:7 WIDTH:7"),
		fixedItem("300", ":8"),
		compoundItem(
			"110", fixedItem("SUM", "M5 ID DA M1 M2 M3 MC X"), fixedItem("PMN", "_:2 PIN:14 _:3 NAT:5 _:2 MIS:6"),
			fixedItem("POS", "LAT:24s LON:24s"),
			fixedItem("GA", "_ RES GA:14s"), fixedItem("EM1", "_:4 EM1:12"), fixedItem("TOS", ":8s"),
			fixedItem("XP", "_:3 X5 XC X3 X2 X1"),
		),
		fixedItem("120", "_:4 MODE2:12"),
		repetitiveFXItem("510", "IDENT:8 TRACK:15"),
		compoundItem(
			"500",
			fixedItem("APC", "X:16 Y:16"),     // standard deviations in units of 0.5 m
			fixedItem("COV", ":16s"),          // signed square root of the covariance, in units of 0.5 m
			fixedItem("APW", "LAT:16 LON:16"), // standard deviations in units of 180/2^25 degree
			fixedItem("AGA", ":8"), fixedItem("ABA", ":8"), fixedItem("ATV", "X:8 Y:8"), fixedItem("AA", "X:8 Y:8"),
			fixedItem("ARC", ":8"),
		),
		compoundItem(
			"340", fixedItem("SID", "SAC:8 SIC:8"), fixedItem("POS", "RHO:16 THETA:16"), fixedItem("HEIGHT", ":16s"),
			fixedItem("MDC", "V G LMC:14s"),
			fixedItem("MDA", "V G L _ MODE3A:12"), fixedItem("TYP", "TYP:3 SIM RAB TST _:2"),
		),
		{},
		{},
		{},
		{},
		{},
		explicitItem("RE"),
		explicitItem("SP"),
	}
}

// aircraftDerivedData returns item I062/380, the data that an aircraft reports about itself.
func aircraftDerivedData() item {
	return compoundItem(
		"380",
		fixedItem("ADR", ":24"), fixedItem("ID", ":48"), fixedItem("MHG", ":16"), fixedItem("IAS", "IM IAS:15"),
		fixedItem("TAS", ":16"),
		fixedItem("SAL", "SAS SRC:2 ALT:13s"),
		fixedItem("FSS", "MV AH AM ALT:13s"), extendedItem("TIS", "NAV NVB _:5"),
		repetitiveItem("TID", "TCA NC TCPN:6 ALT:16s LAT:24s LON:24s PT:4 TD:2 TRA TOA TOV:24 TTR:16"),
		fixedItem("COM", "COM:3 STAT:3 _:2 SSC ARC AIC B1A B1B:4"), fixedItem("SAB", "AC:2 MN:2 DC:2 GBS _:6 STAT:3"),
		fixedItem("ACS", ":56"),
		fixedItem("BVR", ":16s"), fixedItem("GVR", ":16s"), fixedItem("RAN", ":16s"),
		fixedItem("TAR", "TI:2 _:6 ROT:7s _"), fixedItem("TAN", ":16"),
		fixedItem("GS", ":16s"),
		fixedItem("VUN", ":8"), fixedItem("MET", "WS WD TMP TRB _:4 WSD:16 WDD:16 TMPD:16s TRBD:8"),
		fixedItem("EMC", ":8"),
		fixedItem("POS", "LAT:24s LON:24s"),
		fixedItem("GAL", ":16s"), fixedItem("PUN", "_:4 PUN:4"), repetitiveItem("BDSDATA", ":64"),
		fixedItem("IAR", ":16"), fixedItem("MAC", ":16"),
		fixedItem("BPS", "_:4 BPS:12"),
	)
}

// flightPlanData returns item I062/390, the data from a flight plan.
func flightPlanData() item {
	return compoundItem(
		"390",
		fixedItem("TAG", "SAC:8 SIC:8"), fixedItem("CS", ":56"), fixedItem("IFI", "TYP:2 _:3 NBR:27"),
		fixedItem("FCT", "GATOAT:2 FR1FR2:2 RVSM:2 HPR _"),
		fixedItem("TAC", ":32"), fixedItem("WTC", ":8"), fixedItem("DEP", ":32"), fixedItem("DST", ":32"),
		fixedItem("RDS", "NU1:8 NU2:8 LTR:8"),
		fixedItem("CFL", ":16"),
		fixedItem("CTL", "CENTRE:8 POSITION:8"), repetitiveItem("TOD", "TYP:5 DAY:2 _:4 HOR:5 _:2 MIN:6 AVS _ SEC:6"),
		fixedItem("AST", ":48"),
		fixedItem("STS", "EMP:2 AVL:2 _:4"), fixedItem("STD", ":56"), fixedItem("STA", ":56"),
		fixedItem("PEM", "_:3 VA MODE3A:12"),
		fixedItem("PEC", ":56"),
	)
}

// cat065 returns the data items of category 065, SDPS Service Status Reports, edition 1.6 of 21 March 2023. They give
// the status of the surveillance data processing system (SDPS) that produces the tracks of category 062.
func cat065() []item {
	return []item{
		fixedItem("010", "SAC:8 SIC:8"),
		fixedItem("000", ":8"),
		fixedItem("015", ":8"),
		fixedItem("030", ":24"), // time of day in units of 1/128 s
		fixedItem("020", ":8"),
		fixedItem("040", "NOGO:2 OVL TSV PSS:2 STTN _"),
		fixedItem("050", ":8"),
		{},
		{},
		{},
		{},
		{},
		explicitItem("RE"),
		explicitItem("SP"),
	}
}
