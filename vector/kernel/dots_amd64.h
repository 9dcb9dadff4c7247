// The row addressing shared by both amd64 versions of Dots. They score four rows per step while
// prefetching eight rows ahead, then the remaining rows one by one.
//
//   DI out, SI query, DX its length, BX codes, R8 next index, CX rows left, AX offset in the row,
//   R9-R12 the rows being scored, R13-R15 and BP the rows being prefetched

#define ROW(index, dst) MOVL index, dst; IMULQ DX, dst; ADDQ BX, dst

// ROW_AHEAD sets dst to the address of row min(i, CX-1).
#define ROW_AHEAD(i, dst) MOVL $(i+1), dst; CMPQ CX, dst; CMOVQLT CX, dst; ROW(-4(R8)(dst*4), dst)

#define NEXT_LINE(loop) ADDQ $64, AX; CMPQ AX, DX; JB loop

// PREFETCH_FIRST prefetches the rows between the first and the ninth.
#define PREFETCH_FIRST \
	MOVL $1, R10; \
firstRow: \
	CMPQ R10, CX; \
	JAE  prefetched; \
	ROW((R8)(R10*4), R9); \
	XORL AX, AX; \
firstLine: \
	PREFETCHT0 (R9)(AX*1); \
	NEXT_LINE(firstLine); \
	INCL R10; \
	CMPL R10, $8; \
	JB   firstRow; \
prefetched:

#define START_GROUP \
	ROW(0(R8), R9); \
	ROW(4(R8), R10); \
	ROW(8(R8), R11); \
	ROW(12(R8), R12); \
	ROW_AHEAD(8, R13); \
	ROW_AHEAD(9, R14); \
	ROW_AHEAD(10, R15); \
	ROW_AHEAD(11, BP); \
	XORL AX, AX

#define PREFETCH_LINE \
	PREFETCHT0 (R13)(AX*1); \
	PREFETCHT0 (R14)(AX*1); \
	PREFETCHT0 (R15)(AX*1); \
	PREFETCHT0 (BP)(AX*1)

#define ADVANCE(n) ADDQ $(4*n), DI; ADDQ $(4*n), R8; SUBQ $n, CX

// STORE_GROUP stores the sum of the lanes of each of Y0 to Y3.
#define STORE_GROUP \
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
	VPADDD       X4, X0, X0; \
	VMOVDQU      X0, (DI); \
	ADVANCE(4)

// STORE_SINGLE stores the sum of the lanes of Y0.
#define STORE_SINGLE \
	VEXTRACTI128 $1, Y0, X4; \
	VPADDD       X4, X0, X0; \
	VPSHUFD      $0x4e, X0, X4; \
	VPADDD       X4, X0, X0; \
	VPSHUFD      $0xb1, X0, X4; \
	VPADDD       X4, X0, X0; \
	VMOVD        X0, (DI); \
	ADVANCE(1)
