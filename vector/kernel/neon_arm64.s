//go:build !purego

#include "textflag.h"

// Instructions that the Go assembler lacks. Operands are register numbers, destination last.
#define ENCODE(op, m, n, d) WORD $(op | (m)<<16 | (n)<<5 | (d))
#define SMULL_8H(m, n, d)  ENCODE(0x0e20c000, m, n, d)
#define SMLAL2_8H(m, n, d) ENCODE(0x4e208000, m, n, d)
#define SADALP_4S(n, d)    ENCODE(0x4e606800, 0, n, d)
#define CMGT_8H(m, n, d)   ENCODE(0x4e603400, m, n, d)
#define FDIV_4S(m, n, d)   ENCODE(0x6e20fc00, m, n, d)
#define FMUL_4S(m, n, d)   ENCODE(0x6e20dc00, m, n, d)
#define FCVTNS_4S(n, d)    ENCODE(0x4e21a800, 0, n, d)

#define ZERO(v) VEOR v.B16, v.B16, v.B16

// A pair of products is at most 2*127*127 and fits 16 bits.
#define DOT(query, row, sum) SMULL_8H(query, row, 20); SMLAL2_8H(query, row, 20); SADALP_4S(20, sum)

// func dotsNEON(out []int32, query, codes []int8, rows []uint32)
TEXT ·dotsNEON(SB), NOSPLIT, $0-96
	MOVD out_base+0(FP), R0
	MOVD query_base+24(FP), R1
	MOVD query_len+32(FP), R2
	MOVD codes_base+48(FP), R3
	MOVD rows_base+72(FP), R4
	MOVD rows_len+80(FP), R5
	CBZ  R5, done
	ADD  R1, R2, R9
	MOVD $4, R10

row:
	// R6 is this row. R7, to prefetch, is four rows ahead or the last.
	SUB     $1, R5
	CMP     R10, R5
	CSEL    LT, R5, R10, R7
	MOVWU   (R4)(R7<<2), R7
	MOVWU.P 4(R4), R6
	MADD    R2, R3, R6, R6
	MADD    R2, R3, R7, R7
	MOVD    R1, R8
	ZERO(V16)
	ZERO(V17)

line:
	PRFM   (R7), PLDL1KEEP
	ADD    $64, R7
	VLD1.P 64(R8), [V0.B16, V1.B16, V2.B16, V3.B16]
	VLD1.P 64(R6), [V4.B16, V5.B16, V6.B16, V7.B16]
	DOT(0, 4, 16)
	DOT(1, 5, 17)
	DOT(2, 6, 16)
	DOT(3, 7, 17)
	CMP    R9, R8
	BLO    line

	VADD    V17.S4, V16.S4, V16.S4
	VADDV   V16.S4, V16
	FMOVS.P F16, 4(R0)
	CBNZ    R5, row

done:
	RET

// LOOKUP sets dst to the sum of both nibbles' entries (V4, V5) for 16 rows.
#define LOOKUP(code, dst) \
	VUSHR $4, code.B16, V7.B16; \
	VAND  V31.B16, code.B16, V6.B16; \
	VTBL  V6.B16, [V4.B16], V6.B16; \
	VTBL  V7.B16, [V5.B16], V7.B16; \
	VADD  V6.B16, V7.B16, dst.B16

#define CODE_BYTE(a, b, c, d) \
	VLD1.P 64(R4), [V0.B16, V1.B16, V2.B16, V3.B16]; \
	VLD1.P 32(R5), [V4.B16, V5.B16]; \
	LOOKUP(V0, a); \
	LOOKUP(V1, b); \
	LOOKUP(V2, c); \
	LOOKUP(V3, d)

#define ADD_CODE_BYTE \
	CODE_BYTE(V0, V1, V2, V3); \
	VADD V0.B16, V8.B16, V8.B16; \
	VADD V1.B16, V9.B16, V9.B16; \
	VADD V2.B16, V10.B16, V10.B16; \
	VADD V3.B16, V11.B16, V11.B16

// Byte sums are added as 16-bit words, and their odd bytes again separately. Subtracting the odd
// sums at the end leaves the even ones.
#define WIDEN(sums, words, odd) VADD sums.H8, words.H8, words.H8; VUSRA $8, sums.H8, odd.H8
#define EVEN(words, odd) VSHL $8, odd.H8, V0.H8; VSUB V0.H8, words.H8, words.H8

// func scanNEON(out []int16, table, blocks []byte)
TEXT ·scanNEON(SB), NOSPLIT, $0-72
	MOVD  out_base+0(FP), R0
	MOVD  out_len+8(FP), R1
	MOVD  table_base+24(FP), R2
	MOVD  table_len+32(FP), R3
	MOVD  blocks_base+48(FP), R4
	CBZ   R1, done
	ADD   R2, R3
	VMOVI $15, V31.B16

block:
	ZERO(V16); ZERO(V17); ZERO(V18); ZERO(V19)
	ZERO(V20); ZERO(V21); ZERO(V22); ZERO(V23)
	MOVD R2, R5

bytes:
	CODE_BYTE(V8, V9, V10, V11)
	ADD_CODE_BYTE
	ADD_CODE_BYTE
	ADD_CODE_BYTE
	WIDEN(V8, V16, V20)
	WIDEN(V9, V17, V21)
	WIDEN(V10, V18, V22)
	WIDEN(V11, V19, V23)
	CMP R3, R5
	BLO bytes

	EVEN(V16, V20)
	EVEN(V17, V21)
	EVEN(V18, V22)
	EVEN(V19, V23)
	VST1.P [V16.H8, V17.H8, V18.H8, V19.H8], 64(R0)
	VST1.P [V20.H8, V21.H8, V22.H8, V23.H8], 64(R0)
	SUB    $64, R1
	CBNZ   R1, block

done:
	RET

// Each comparison is narrowed to a byte and masked with its bit; pairwise sums gather the bits.
//
// func aboveNEON(out []uint64, values []int16, bound int16)
TEXT ·aboveNEON(SB), NOSPLIT, $0-50
	MOVD out_base+0(FP), R0
	MOVD out_len+8(FP), R1
	MOVD values_base+24(FP), R2
	MOVH bound+48(FP), R3
	CBZ  R1, done
	LSL  $1, R1
	VDUP R3, V4.H8
	MOVD $0x8040201008040201, R3
	VDUP R3, V5.D2

half:
	VLD1.P  64(R2), [V0.H8, V1.H8, V2.H8, V3.H8]
	CMGT_8H(4, 0, 0)
	CMGT_8H(4, 1, 1)
	CMGT_8H(4, 2, 2)
	CMGT_8H(4, 3, 3)
	VUZP1   V1.B16, V0.B16, V0.B16
	VUZP1   V3.B16, V2.B16, V2.B16
	VAND    V5.B16, V0.B16, V0.B16
	VAND    V5.B16, V2.B16, V2.B16
	VADDP   V2.B16, V0.B16, V0.B16
	VADDP   V0.B16, V0.B16, V0.B16
	VADDP   V0.B16, V0.B16, V0.B16
	FMOVS.P F0, 4(R0)
	SUB     $1, R1
	CBNZ    R1, half

done:
	RET

#define FLIP(flip, v) VEOR flip.B16, v.B16, v.B16; VSUB flip.S4, v.S4, v.S4
#define BUTTERFLY(a, b, sum, difference) VADD b.S4, a.S4, sum.S4; VSUB b.S4, a.S4, difference.S4

// func rotateNEON(v, flips []int32)
TEXT ·rotateNEON(SB), NOSPLIT, $0-48
	MOVD v_base+0(FP), R0
	MOVD v_len+8(FP), R1
	MOVD flips_base+24(FP), R2
	LSL  $2, R1
	MOVD R0, R3
	ADD  R0, R1, R4

within:
	// De-interleaving loads put the partners of the first two stages in different registers.
	VLD4   (R3), [V0.S4, V1.S4, V2.S4, V3.S4]
	VLD4.P 64(R2), [V4.S4, V5.S4, V6.S4, V7.S4]
	FLIP(V4, V0)
	FLIP(V5, V1)
	FLIP(V6, V2)
	FLIP(V7, V3)
	BUTTERFLY(V0, V1, V4, V5)
	BUTTERFLY(V2, V3, V6, V7)
	BUTTERFLY(V4, V6, V0, V2)
	BUTTERFLY(V5, V7, V1, V3)
	VST4.P [V0.S4, V1.S4, V2.S4, V3.S4], 64(R3)
	CMP    R4, R3
	BLO    within
	MOVD   $16, R2

stage:
	MOVD ZR, R3
	ADD  $16, R2, R6

across:
	ADD  R3, R0, R4
	ADD  R2, R4, R5
	VLD1 (R4), [V0.S4]
	VLD1 (R5), [V1.S4]
	BUTTERFLY(V0, V1, V2, V3)
	VST1 [V2.S4], (R4)
	VST1 [V3.S4], (R5)
	ADD  R6, R3 // the next offset whose stage bit is clear
	BIC  R2, R3
	CMP  R1, R3
	BLO  across
	LSL  $1, R2
	CMP  R1, R2
	BLO  stage
	RET

#define QUANTIZE(v) FDIV_4S(4, v, v); FMUL_4S(5, v, v); FCVTNS_4S(v, v)

// func quantizeNEON(out []int8, v []float32, peak float32)
TEXT ·quantizeNEON(SB), NOSPLIT, $0-52
	MOVD  out_base+0(FP), R0
	MOVD  v_base+24(FP), R1
	MOVD  v_len+32(FP), R2
	MOVWU peak+48(FP), R3
	CBZ   R2, done
	VDUP  R3, V4.S4
	MOVW  $0x42fe0000, R3 // 127.0
	VDUP  R3, V5.S4

loop:
	VLD1.P 64(R1), [V0.S4, V1.S4, V2.S4, V3.S4]
	QUANTIZE(0)
	QUANTIZE(1)
	QUANTIZE(2)
	QUANTIZE(3)
	VUZP1  V1.H8, V0.H8, V0.H8
	VUZP1  V3.H8, V2.H8, V2.H8
	VUZP1  V2.B16, V0.B16, V0.B16
	VST1.P [V0.B16], 16(R0)
	SUB    $16, R2
	CBNZ   R2, loop

done:
	RET
