//go:build !purego

#include "textflag.h"

// NIBBLE adds nibble j of each 16-bit lane of Y2, times the weight, to the sums.
#define NIBBLE(at, j) \
	VPSRLW  $(4*j), Y2, Y3; \
	VPAND   Y1, Y3, Y3; \
	VPMULLW Y0, Y3, Y3; \
	VPADDW  (128*j+at)(DI), Y3, Y3; \
	VMOVDQU Y3, (128*j+at)(DI)

#define BLOCK(at) \
	VMOVDQU at(SI), Y2; \
	NIBBLE(at, 0); NIBBLE(at, 1); NIBBLE(at, 2); NIBBLE(at, 3)

// func addRowAVX2(s *sums, row *[128]byte, weight uint64)
TEXT ·addRowAVX2(SB), NOSPLIT, $0-24
	MOVQ         s+0(FP), DI
	MOVQ         row+8(FP), SI
	VMOVQ        weight+16(FP), X0
	VPBROADCASTW X0, Y0
	VPCMPEQW     Y1, Y1, Y1
	VPSRLW       $12, Y1, Y1 // 15 in each lane
	BLOCK(0)
	BLOCK(32)
	BLOCK(64)
	BLOCK(96)
	VZEROUPPER
	RET
