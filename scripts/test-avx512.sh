#!/usr/bin/env bash
# Runs the tier tests on an emulated Ice Lake CPU, by booting Debian's kernel in Bochs with the
# test binaries as its initial file system. For amd64 machines without AVX-512; takes minutes.
set -euo pipefail
cd "$(dirname "$0")/.."

scripts/apt-install.sh bochs bochs-term bochsbios vgabios isolinux syslinux-common genisoimage cpio
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/root" "$work/iso"
go test -c -ldflags '-s -w' -o "$work/root/" ./vector/...
cd "$work"

image=$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends:/ { print $2 }')
apt-get -qq download "$image" busybox-static
for package in *.deb; do dpkg-deb -x "$package" unpacked; done
cp unpacked/boot/vmlinuz-* iso/linux
find unpacked -path '*/bin/busybox' -exec cp {} root/ \;
cat >root/init <<'INIT'
#!/busybox sh
# The AVX-512 path of the Go garbage collector fails under Bochs 2.7. It needs VL; the kernels do not.
export CODEGRAPH_SIMD=avx512 GODEBUG=cpu.avx512vl=off
/kernel.test -test.v && /vector.test -test.v -test.run '(Tier|Quantize|Score)/avx512' &&
	echo "avx512 passed"
/busybox sleep 1
/busybox poweroff -f
INIT
chmod +x root/init
(cd root && find . | cpio --quiet -o -H newc) >iso/initrd

# Linux turns AVX off if the sizes of the XSAVE area disagree, so the optional formats are hidden.
cat >iso/isolinux.cfg <<'BOOT'
default linux initrd=initrd console=ttyS0,115200 quiet mitigations=off cryptomgr.notests clearcpuid=xsaves,xsavec,pku,fsrm
BOOT
cp /usr/lib/ISOLINUX/isolinux.bin /usr/lib/syslinux/modules/bios/ldlinux.c32 iso/
genisoimage -quiet -o boot.iso -b isolinux.bin -no-emul-boot -boot-load-size 4 -boot-info-table iso

cat >bochsrc <<'MACHINE'
cpu: model=corei7_icelake_u, ips=100000000
megs: 256
display_library: term
ata0-master: type=cdrom, path=boot.iso, status=inserted
boot: cdrom
com1: enabled=1, mode=file, dev=console.log
speaker: enabled=0
sound: driver=dummy
panic: action=fatal
MACHINE
printf 'continue\nquit\n' >debugger
# Bochs reports a power-off as a failure, so the console decides.
TERM=vt100 timeout -s KILL 900 bochs -q -f bochsrc -rc debugger </dev/null >bochs.log 2>&1 || true
grep -v '^=== RUN' console.log || tail bochs.log
grep -q '^avx512 passed' console.log
