//go:build !purego

#include "textflag.h"

// func Prefetch(base unsafe.Pointer, size int, indexes []uint32)
TEXT ·Prefetch(SB), NOSPLIT, $0-40
	MOVQ  base+0(FP), BX
	MOVQ  size+8(FP), DX
	MOVQ  indexes_base+16(FP), SI
	MOVQ  indexes_len+24(FP), CX
	TESTQ CX, CX
	JZ    done

loop:
	MOVL       (SI), AX
	IMULQ      DX, AX
	PREFETCHT0 (BX)(AX*1)
	ADDQ       $4, SI
	DECQ       CX
	JNZ        loop

done:
	RET
