//go:build !purego

#include "textflag.h"
#include "dots_amd64.h"

#define BROADCAST(value, x, y) MOVL $value, AX; VMOVD AX, x; VPBROADCASTD x, y

// DOT moves the signs of the query (Y4) to the row and multiplies by its magnitudes (Y5). A pair
// of products is at most 2*127*127, so the 16-bit sums do not saturate.
#define DOT(address, sum) \
	VMOVDQU    address, Y6; \
	VPSIGNB    Y4, Y6, Y6; \
	VPMADDUBSW Y6, Y5, Y6; \
	VPMADDWD   Y7, Y6, Y6; \
	VPADDD     Y6, sum, sum

#define QUERY(offset) VMOVDQU offset(SI)(AX*1), Y4; VPABSB Y4, Y5

#define DOT_ROWS(offset) \
	QUERY(offset); \
	DOT(offset(R9)(AX*1), Y0); \
	DOT(offset(R10)(AX*1), Y1); \
	DOT(offset(R11)(AX*1), Y2); \
	DOT(offset(R12)(AX*1), Y3)

// func dotsAVX2(out []int32, query, codes []int8, rows []uint32)
TEXT ·dotsAVX2(SB), NOSPLIT, $8-96 // with a frame, the assembler saves BP
	MOVQ  out_base+0(FP), DI
	MOVQ  query_base+24(FP), SI
	MOVQ  query_len+32(FP), DX
	MOVQ  codes_base+48(FP), BX
	MOVQ  rows_base+72(FP), R8
	MOVQ  rows_len+80(FP), CX
	PREFETCH_FIRST
	BROADCAST(0x00010001, X7, Y7)

group:
	CMPQ CX, $4
	JB   single
	START_GROUP
	VPXOR X0, X0, X0
	VPXOR X1, X1, X1
	VPXOR X2, X2, X2
	VPXOR X3, X3, X3

line:
	PREFETCH_LINE
	DOT_ROWS(0)
	DOT_ROWS(32)
	NEXT_LINE(line)
	STORE_GROUP
	JMP group

single:
	TESTQ CX, CX
	JZ    done
	ROW((R8), R9)
	XORL  AX, AX
	VPXOR X0, X0, X0

singleLine:
	QUERY(0)
	DOT(0(R9)(AX*1), Y0)
	QUERY(32)
	DOT(32(R9)(AX*1), Y0)
	NEXT_LINE(singleLine)
	STORE_SINGLE
	JMP single

done:
	VZEROUPPER
	RET

// LOOKUP sets dst to the sum of both nibbles' entries (Y8, Y9) for 32 rows.
#define LOOKUP(offset, dst) \
	VMOVDQU (offset)(BX), Y10; \
	VPSRLW  $4, Y10, Y11; \
	VPAND   Y14, Y10, Y10; \
	VPAND   Y14, Y11, Y11; \
	VPSHUFB Y10, Y8, Y10; \
	VPSHUFB Y11, Y9, Y11; \
	VPADDB  Y10, Y11, dst

#define CODE_BYTE(j, first, second) \
	PREFETCHT0     (64*j+2048)(BX); \
	VBROADCASTI128 (32*j)(AX), Y8; \
	VBROADCASTI128 (32*j+16)(AX), Y9; \
	LOOKUP(64*j, first); \
	LOOKUP(64*j+32, second)

#define ADD_CODE_BYTE(j) CODE_BYTE(j, Y6, Y7); VPADDB Y6, Y4, Y4; VPADDB Y7, Y5, Y5

// Byte sums are added as 16-bit words (Y0, Y1), and their odd bytes again separately (Y2, Y3).
// Subtracting the odd sums at the end leaves the even ones.
//
// func scanAVX2(out []int16, table, blocks []byte)
TEXT ·scanAVX2(SB), NOSPLIT, $0-72
	MOVQ out_base+0(FP), DI
	MOVQ out_len+8(FP), CX
	MOVQ table_base+24(FP), SI
	MOVQ table_len+32(FP), DX
	MOVQ blocks_base+48(FP), BX
	ADDQ SI, DX
	SHRQ $6, CX
	JZ   done
	BROADCAST(0x0f0f0f0f, X14, Y14)

block:
	VPXOR X0, X0, X0
	VPXOR X1, X1, X1
	VPXOR X2, X2, X2
	VPXOR X3, X3, X3
	MOVQ  SI, AX

bytes:
	CODE_BYTE(0, Y4, Y5)
	ADD_CODE_BYTE(1)
	ADD_CODE_BYTE(2)
	ADD_CODE_BYTE(3)
	VPADDW Y4, Y0, Y0
	VPADDW Y5, Y1, Y1
	VPSRLW $8, Y4, Y4
	VPSRLW $8, Y5, Y5
	VPADDW Y4, Y2, Y2
	VPADDW Y5, Y3, Y3
	ADDQ   $256, BX
	ADDQ   $128, AX
	CMPQ   AX, DX
	JB     bytes

	VPSLLW  $8, Y2, Y4
	VPSLLW  $8, Y3, Y5
	VPSUBW  Y4, Y0, Y0
	VPSUBW  Y5, Y1, Y1
	VMOVDQU Y0, (DI)
	VMOVDQU Y1, 32(DI)
	VMOVDQU Y2, 64(DI)
	VMOVDQU Y3, 96(DI)
	ADDQ    $128, DI
	DECQ    CX
	JNZ     block

done:
	VZEROUPPER
	RET

// func aboveAVX2(out []uint64, values []int16, bound int16)
TEXT ·aboveAVX2(SB), NOSPLIT, $0-50
	MOVQ         out_base+0(FP), DI
	MOVQ         out_len+8(FP), CX
	MOVQ         values_base+24(FP), SI
	MOVWLZX      bound+48(FP), AX
	VMOVD        AX, X2
	VPBROADCASTW X2, Y2
	ADDQ         CX, CX
	JZ           done

half:
	VMOVDQU   (SI), Y0
	VMOVDQU   32(SI), Y1
	VPCMPGTW  Y2, Y0, Y0
	VPCMPGTW  Y2, Y1, Y1
	VPACKSSWB Y1, Y0, Y0
	VPERMQ    $0xd8, Y0, Y0
	VPMOVMSKB Y0, AX
	MOVL      AX, (DI)
	ADDQ      $64, SI
	ADDQ      $4, DI
	DECQ      CX
	JNZ       half

done:
	VZEROUPPER
	RET

// BUTTERFLY combines Y0 with its partner lanes in Y1. The lanes in mask take the difference.
#define BUTTERFLY(mask) VPSUBD Y0, Y1, Y2; VPADDD Y0, Y1, Y0; VPBLENDD $mask, Y2, Y0, Y0

// func rotateAVX2(v, flips []int32)
TEXT ·rotateAVX2(SB), NOSPLIT, $0-48
	MOVQ v_base+0(FP), DI
	MOVQ v_len+8(FP), CX
	MOVQ flips_base+24(FP), SI
	SHLQ $2, CX
	XORL AX, AX

within:
	VMOVDQU (SI)(AX*1), Y1
	VPXOR   (DI)(AX*1), Y1, Y0
	VPSUBD  Y1, Y0, Y0
	VPSHUFD $0xb1, Y0, Y1
	BUTTERFLY(0xaa)
	VPSHUFD $0x4e, Y0, Y1
	BUTTERFLY(0xcc)
	VPERMQ  $0x4e, Y0, Y1
	BUTTERFLY(0xf0)
	VMOVDQU Y0, (DI)(AX*1)
	ADDQ    $32, AX
	CMPQ    AX, CX
	JB      within
	MOVL    $32, DX

stage:
	LEAQ (DI)(DX*1), SI
	MOVQ DX, BX
	NOTQ BX
	XORL AX, AX

across:
	VMOVDQU (DI)(AX*1), Y0
	VMOVDQU (SI)(AX*1), Y1
	VPADDD  Y1, Y0, Y2
	VPSUBD  Y1, Y0, Y3
	VMOVDQU Y2, (DI)(AX*1)
	VMOVDQU Y3, (SI)(AX*1)
	LEAQ    32(AX)(DX*1), AX // the next offset whose stage bit is clear
	ANDQ    BX, AX
	CMPQ    AX, CX
	JB      across
	ADDQ    DX, DX
	CMPQ    DX, CX
	JB      stage
	VZEROUPPER
	RET

// func quantizeAVX2(out []int8, v []float32, peak float32)
TEXT ·quantizeAVX2(SB), NOSPLIT, $0-52
	MOVQ         out_base+0(FP), DI
	MOVQ         v_base+24(FP), SI
	MOVQ         v_len+32(FP), CX
	VBROADCASTSS peak+48(FP), Y2
	BROADCAST(0x42fe0000, X3, Y3) // 127.0
	SHRQ         $3, CX
	JZ           done

loop:
	VMOVUPS      (SI), Y0
	VDIVPS       Y2, Y0, Y0
	VMULPS       Y3, Y0, Y0
	VCVTPS2DQ    Y0, Y0
	VEXTRACTI128 $1, Y0, X1
	VPACKSSDW    X1, X0, X0
	VPACKSSWB    X0, X0, X0
	VMOVQ        X0, (DI)
	ADDQ         $32, SI
	ADDQ         $8, DI
	DECQ         CX
	JNZ          loop

done:
	VZEROUPPER
	RET
