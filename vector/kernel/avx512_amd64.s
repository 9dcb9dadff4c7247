//go:build !purego

#include "textflag.h"
#include "dots_amd64.h"

#define BROADCAST(value, z) MOVL $value, AX; VPBROADCASTD AX, z
#define DOT(row, sum) VPXORD (row)(AX*1), Z7, Z6; VPDPBUSD Z4, Z6, sum
#define FOLD(z, y) VEXTRACTI64X4 $1, z, Y4; VPADDD Y4, y, y

// VPDPBUSD needs one unsigned operand, so 128 is added to each code of a row. The sums start at
// -128 times the query (Z8) to make up for it.
//
// func dotsAVX512(out []int32, query, codes []int8, rows []uint32)
TEXT ·dotsAVX512(SB), NOSPLIT, $8-96 // with a frame, the assembler saves BP
	MOVQ  out_base+0(FP), DI
	MOVQ  query_base+24(FP), SI
	MOVQ  query_len+32(FP), DX
	MOVQ  codes_base+48(FP), BX
	MOVQ  rows_base+72(FP), R8
	MOVQ  rows_len+80(FP), CX
	PREFETCH_FIRST
	BROADCAST(0x80808080, Z7)
	VPXOR X0, X0, X0
	VPXOR X8, X8, X8
	XORL  AX, AX

bias:
	VPDPBUSD (SI)(AX*1), Z7, Z0
	NEXT_LINE(bias)
	VPSUBD   Z0, Z8, Z8

group:
	CMPQ CX, $4
	JB   single
	START_GROUP
	VMOVDQA32 Z8, Z0
	VMOVDQA32 Z8, Z1
	VMOVDQA32 Z8, Z2
	VMOVDQA32 Z8, Z3

line:
	PREFETCH_LINE
	VMOVDQU32 (SI)(AX*1), Z4
	DOT(R9, Z0)
	DOT(R10, Z1)
	DOT(R11, Z2)
	DOT(R12, Z3)
	NEXT_LINE(line)
	FOLD(Z0, Y0)
	FOLD(Z1, Y1)
	FOLD(Z2, Y2)
	FOLD(Z3, Y3)
	STORE_GROUP
	JMP group

single:
	TESTQ CX, CX
	JZ    done
	ROW((R8), R9)
	XORL  AX, AX
	VMOVDQA32 Z8, Z0

singleLine:
	VMOVDQU32 (SI)(AX*1), Z4
	DOT(R9, Z0)
	NEXT_LINE(singleLine)
	FOLD(Z0, Y0)
	STORE_SINGLE
	JMP single

done:
	VZEROUPPER
	RET

// CODE_BYTE sets dst to the sum of both nibbles' entries for 64 rows.
#define CODE_BYTE(j, dst) \
	PREFETCHT0      (64*j+2048)(BX); \
	VBROADCASTI32X4 (32*j)(AX), Z8; \
	VBROADCASTI32X4 (32*j+16)(AX), Z9; \
	VMOVDQU32       (64*j)(BX), Z10; \
	VPSRLW          $4, Z10, Z11; \
	VPANDD          Z14, Z10, Z10; \
	VPANDD          Z14, Z11, Z11; \
	VPSHUFB         Z10, Z8, Z10; \
	VPSHUFB         Z11, Z9, Z11; \
	VPADDB          Z10, Z11, dst

// The sums are widened as in scanAVX2.
//
// func scanAVX512(out []int16, table, blocks []byte)
TEXT ·scanAVX512(SB), NOSPLIT, $0-72
	MOVQ out_base+0(FP), DI
	MOVQ out_len+8(FP), CX
	MOVQ table_base+24(FP), SI
	MOVQ table_len+32(FP), DX
	MOVQ blocks_base+48(FP), BX
	ADDQ SI, DX
	SHRQ $6, CX
	JZ   done
	BROADCAST(0x0f0f0f0f, Z14)

block:
	VPXOR X0, X0, X0
	VPXOR X1, X1, X1
	MOVQ  SI, AX

bytes:
	CODE_BYTE(0, Z4)
	CODE_BYTE(1, Z5)
	CODE_BYTE(2, Z6)
	CODE_BYTE(3, Z7)
	VPADDB Z5, Z4, Z4
	VPADDB Z7, Z6, Z6
	VPADDB Z6, Z4, Z4
	VPADDW Z4, Z0, Z0
	VPSRLW $8, Z4, Z4
	VPADDW Z4, Z1, Z1
	ADDQ   $256, BX
	ADDQ   $128, AX
	CMPQ   AX, DX
	JB     bytes

	VPSLLW    $8, Z1, Z4
	VPSUBW    Z4, Z0, Z0
	VMOVDQU32 Z0, (DI)
	VMOVDQU32 Z1, 64(DI)
	ADDQ      $128, DI
	DECQ      CX
	JNZ       block

done:
	VZEROUPPER
	RET

// func aboveAVX512(out []uint64, values []int16, bound int16)
TEXT ·aboveAVX512(SB), NOSPLIT, $0-50
	MOVQ         out_base+0(FP), DI
	MOVQ         out_len+8(FP), CX
	MOVQ         values_base+24(FP), SI
	MOVWLZX      bound+48(FP), AX
	VPBROADCASTW AX, Z2
	ADDQ         CX, CX
	JZ           done

half:
	VMOVDQU32 (SI), Z0
	VPCMPGTW  Z2, Z0, K1
	KMOVD     K1, (DI)
	ADDQ      $64, SI
	ADDQ      $4, DI
	DECQ      CX
	JNZ       half

done:
	VZEROUPPER
	RET

#define MASK(value, k) MOVL $value, AX; KMOVW AX, k

// BUTTERFLY combines src with its partner lanes in Z1. The lanes in k take the difference.
#define BUTTERFLY(src, k, dst) VPADDD src, Z1, dst; VPSUBD src, Z1, k, dst

// func rotateAVX512(v, flips []int32)
TEXT ·rotateAVX512(SB), NOSPLIT, $0-48
	MOVQ v_base+0(FP), DI
	MOVQ v_len+8(FP), CX
	MOVQ flips_base+24(FP), SI
	SHLQ $2, CX
	MASK(0xaaaa, K1)
	MASK(0xcccc, K2)
	MASK(0xf0f0, K3)
	MASK(0xff00, K4)
	XORL AX, AX

within:
	VMOVDQU32  (SI)(AX*1), Z1
	VPXORD     (DI)(AX*1), Z1, Z0
	VPSUBD     Z1, Z0, Z0
	VPSHUFD    $0xb1, Z0, Z1
	BUTTERFLY(Z0, K1, Z2)
	VPSHUFD    $0x4e, Z2, Z1
	BUTTERFLY(Z2, K2, Z0)
	VSHUFI32X4 $0xb1, Z0, Z0, Z1
	BUTTERFLY(Z0, K3, Z2)
	VSHUFI32X4 $0x4e, Z2, Z2, Z1
	BUTTERFLY(Z2, K4, Z0)
	VMOVDQU32  Z0, (DI)(AX*1)
	ADDQ       $64, AX
	CMPQ       AX, CX
	JB         within
	MOVL       $64, DX

stage:
	LEAQ (DI)(DX*1), SI
	MOVQ DX, BX
	NOTQ BX
	XORL AX, AX

across:
	VMOVDQU32 (DI)(AX*1), Z0
	VMOVDQU32 (SI)(AX*1), Z1
	VPADDD    Z1, Z0, Z2
	VPSUBD    Z1, Z0, Z3
	VMOVDQU32 Z2, (DI)(AX*1)
	VMOVDQU32 Z3, (SI)(AX*1)
	LEAQ      64(AX)(DX*1), AX // the next offset whose stage bit is clear
	ANDQ      BX, AX
	CMPQ      AX, CX
	JB        across
	ADDQ      DX, DX
	CMPQ      DX, CX
	JB        stage
	VZEROUPPER
	RET

// func quantizeAVX512(out []int8, v []float32, peak float32)
TEXT ·quantizeAVX512(SB), NOSPLIT, $0-52
	MOVQ         out_base+0(FP), DI
	MOVQ         v_base+24(FP), SI
	MOVQ         v_len+32(FP), CX
	VBROADCASTSS peak+48(FP), Z2
	BROADCAST(0x42fe0000, Z3) // 127.0
	SHRQ         $4, CX
	JZ           done

loop:
	VMOVUPS   (SI), Z0
	VDIVPS    Z2, Z0, Z0
	VMULPS    Z3, Z0, Z0
	VCVTPS2DQ Z0, Z0
	VPMOVDB   Z0, (DI)
	ADDQ      $64, SI
	ADDQ      $16, DI
	DECQ      CX
	JNZ       loop

done:
	VZEROUPPER
	RET
