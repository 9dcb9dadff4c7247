// The row addressing shared by both amd64 versions of Dots. They score four rows per step while
// prefetching the next four. Indexes past the end repeat the last row.
//
//   DI out, SI query, DX its length, BX codes, R8 next index, CX rows left, AX offset in the row,
//   R9-R12 the four rows

// ROW sets dst to the address of rows[min(i, CX-1)].
#define ROW(i, dst) \
	MOVL    $(i+1), dst; \
	CMPQ    CX, dst; \
	CMOVQLT CX, dst; \
	MOVL    -4(R8)(dst*4), dst; \
	IMULQ   DX, dst; \
	ADDQ    BX, dst

#define FOUR_ROWS(i) ROW(i, R9); ROW(i+1, R10); ROW(i+2, R11); ROW(i+3, R12)

#define PREFETCH_ROWS(i, loop) \
	FOUR_ROWS(i); \
	XORL AX, AX; \
loop: \
	PREFETCHT0 (R9)(AX*1); \
	PREFETCHT0 (R10)(AX*1); \
	PREFETCHT0 (R11)(AX*1); \
	PREFETCHT0 (R12)(AX*1); \
	ADDQ       $64, AX; \
	CMPQ       AX, DX; \
	JB         loop

// SUM_LANES sets lane i of X0 to the sum of the lanes of Yi, for i from 0 to 3.
#define SUM_LANES \
	VPUNPCKHDQ   Y1, Y0, Y4; \
	VPUNPCKLDQ   Y1, Y0, Y0; \
	VPUNPCKHDQ   Y3, Y2, Y5; \
	VPUNPCKLDQ   Y3, Y2, Y2; \
	VPADDD       Y4, Y0, Y0; \
	VPADDD       Y5, Y2, Y2; \
	VPUNPCKHQDQ  Y2, Y0, Y4; \
	VPUNPCKLQDQ  Y2, Y0, Y0; \
	VPADDD       Y4, Y0, Y0; \
	VEXTRACTI128 $1, Y0, X4; \
	VPADDD       X4, X0, X0

// STORE_SUMS stores up to four lanes of X0 and continues at next or done.
#define STORE_SUMS(next, done) \
	CMPQ    CX, $4; \
	JB      partial; \
	VMOVDQU X0, (DI); \
	ADDQ    $16, DI; \
	ADDQ    $16, R8; \
	SUBQ    $4, CX; \
	JNZ     next; \
	JMP     done; \
partial: \
	VMOVD   X0, (DI); \
	VPSRLDQ $4, X0, X0; \
	ADDQ    $4, DI; \
	DECQ    CX; \
	JNZ     partial
