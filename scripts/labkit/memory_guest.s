# The operating system of a guest that uses its memory. memory_guest.py assembles it and has the
# layout of its disk. It defines MEMORY_END and includes the bytes of `pattern`.
#
# Pages. Each page from 1 MiB on holds the pattern, then pseudo-random words that depend on the
# boot, the page's address and how often the page was written. A cursor rewrites the pages in turn
# and checks each one first. A second cursor only checks. Each timer tick sets both cursors' quotas
# anew, so a guest that is slowed down does less and never catches up.
#
# Pauses. The HPET stops with the guest, the RTC does not. At each second of the RTC, the RTC's
# lead is a lower bound of the time that the guest was stopped. The highest such bound is kept.
#
# Stores. Under TCG, QEMU 7.2 clears a page's dirty bit for a migration without telling its TLB, and
# then misses further stores to that page. So all stores that matter directly follow an `invlpg`,
# with no jump in between. For the same reason nothing is kept on the stack: there are no calls,
# and interrupts never return.

        .intel_syntax noprefix

        .set PAGE, 4096
        .set CHUNK, 256                 # bytes written after one invlpg; the first is the pattern
        .set MEMORY_START, 0x100000
        .set BATCH, 16                  # pages between two looks at the interrupts
        .set CHECKS_PER_TICK, 90        # pages: 32 MiB/s
        .set TICK_DIVISOR, 13107        # of the PIT: a fifth of the BIOS tick, 11 ms
        .set HPET, 0xfed00000
        .set HPET_NOW, HPET + 0xf0
        .set HPET_MS, 100000
        .set REPORT_AFTER, 50 * HPET_MS
        .set SAME_PAUSE_S, 3            # later bounds only make the last pause more exact
        .set MINIMUM_PAUSE, 5 * HPET_MS
        .set MIXER, 0x9e3779b1
        .set STACK, 0x4000
        .set SECTORS, (0xa000 - 0x7c00) / 512
        .set LOADED_STATE, 0x7e00
        .set LOADED_ORDER, 0x8000

        .struct 0x1000                  # the report, sector 1
state:          .space 8
counter:        .space 8
boot:           .space 8
kind:           .space 4
per_tick:       .space 4                # pages to write, in 256ths
written:        .space 8
sweeps:         .space 4
damaged:        .space 4
first_damaged:  .space 4
pauses:         .space 4
last_pause:     .space 8                # in the HPET's 10 ns
longest_pause:  .space 8
paused:         .space 8
rtc_seconds:    .space 4                # since boot
# Not read by the lab.
rtc_of_hour:    .space 4
lead:           .space 8
pause_seen:     .space 4
reported:       .space 4
order_due:      .space 4
write_cursor:   .space 4
generation:     .space 4                # of the pages from write_cursor on; those below have one more
check_cursor:   .space 4
write_quota:    .space 4                # in 256ths
check_quota:    .space 4
batch:          .space 4

        .macro store instruction:vararg
        invlpg [state]
        \instruction
        .endm

        .macro put port, value
        mov dx, \port
        mov al, \value
        out dx, al
        .endm

        .macro rtc_read register
        put 0x70, \register
        in al, 0x71
        movzx eax, al
        .endm

        .macro disk_command sector, command
        put 0x1f2, 1
        put 0x1f3, \sector
        put 0x1f4, 0
        put 0x1f5, 0
        put 0x1f6, 0xe0
        put 0x1f7, \command
        .endm

        # eax: the seed of page edi in generation eax
        .macro seed
        imul eax, eax, MIXER
        add eax, edi
        xor eax, [boot]
        or eax, 1
        .endm

        .macro next_word
        imul eax, eax, MIXER
        bswap eax
        .endm

        # Writes generation eax of page edi, and moves edi to the next page.
        .macro write_page
        seed
        add edi, CHUNK
1:      invlpg [edi]
        .set offset_, 0
        .rept CHUNK / 4
        next_word
        mov [edi + offset_], eax
        .set offset_, offset_ + 4
        .endr
        add edi, CHUNK
        test edi, PAGE - 1
        jnz 1b
        .endm

        # Compares page edi with its generation eax, and moves edi to the next page.
        .macro check_page
        seed
        xor ebx, ebx
        xor esi, esi
1:      mov edx, [edi + esi]
        xor edx, [pattern + esi]
        or ebx, edx
        add esi, 4
        cmp esi, CHUNK
        jne 1b
        add edi, CHUNK
2:      .set offset_, 0
        .rept 16
        next_word
        mov edx, [edi + offset_]
        xor edx, eax
        or ebx, edx
        .set offset_, offset_ + 4
        .endr
        add edi, 64
        test edi, PAGE - 1
        jnz 2b
        test ebx, ebx
        jz 3f
        store inc dword ptr [damaged]
        cmp dword ptr [first_damaged], 0
        jne 3f
        lea edx, [edi - PAGE]
        store mov [first_damaged], edx
3:
        .endm

        .text
        .code16
        .globl _start
_start: xor ax, ax
        mov ds, ax
        mov es, ax
        mov ss, ax
        mov sp, 0x7c00
        cld
1:      mov ax, 0x0200 + SECTORS - 1    # read the other sectors
        mov bx, LOADED_STATE
        mov cx, 2
        mov dx, 0x80
        int 0x13
        jnc 2f
        hlt
        jmp 1b
2:      cli
        put 0x92, 2                     # A20
        lgdt [gdt_pointer]
        lidt [idt_pointer]
        mov eax, cr0
        or al, 1
        mov cr0, eax
        ljmp 8, offset protected

        .balign 8
gdt:    .quad 0, 0x00cf9b000000ffff, 0x00cf93000000ffff
gdt_pointer:
        .word 3 * 8 - 1
        .long gdt
idt_pointer:
        .word idt_end - idt - 1
        .long idt
        .org 510
        .word 0xaa55

        .org 3 * 512                    # after the report and the order
        .code32
        .macro gates handler, count
        .rept \count
        .word \handler, 8, 0x8e00, 0
        .endr
        .endm
idt:    gates crashed, 32
        gates tick, 1
        gates work, 7
        gates second, 1
        gates work, 7
idt_end:
pattern:
        .incbin "pattern"

protected:
        mov eax, 16
        mov ds, eax
        mov es, eax
        mov ss, eax
        mov edi, offset state
        mov ecx, 512 / 4
        xor eax, eax
        rep stosd
        mov dword ptr [state], 0x54534757       # WGST
        mov dword ptr [kind], 0x4d454d57        # WMEM
        mov eax, [LOADED_STATE + counter - state]
        mov [counter], eax
        mov eax, [LOADED_STATE + counter - state + 4]
        mov [counter + 4], eax
        rdtsc
        mov [boot], eax
        mov eax, [0x46c]                        # BIOS ticks since midnight
        mov [boot + 4], eax
        mov eax, [LOADED_ORDER]
        mov [per_tick], eax
        mov edi, MEMORY_START
        mov [write_cursor], edi
        mov [check_cursor], edi
fill:   mov esi, offset pattern
        mov ecx, CHUNK / 4
        rep movsd
        sub edi, CHUNK
        xor eax, eax
        write_page
        cmp edi, MEMORY_END
        jne fill

        put 0x20, 0x11                  # the PICs: vectors 32 to 47, automatic end of interrupt
        put 0x21, 32
        put 0x21, 4
        put 0x21, 3
        put 0x21, 0xfa                  # only the PIT
        put 0xa0, 0x11
        put 0xa1, 40
        put 0xa1, 2
        put 0xa1, 3
        put 0xa1, 0xfe                  # and the RTC
        put 0x43, 0x34
        put 0x40, TICK_DIVISOR & 0xff
        put 0x40, TICK_DIVISOR >> 8
        put 0x70, 0x0b
        put 0x71, 0x16                  # binary, 24 hours, an interrupt at each second
        rtc_read 0x0c
        mov dword ptr [HPET + 0x10], 1
        jmp work

# A processor exception: the counter stops, which the lab sees.
crashed:
        hlt
        jmp crashed

        .org 0x9000 - 0x7c00            # one page: QEMU would split write_page at a boundary
work:   mov esp, STACK
        sti
        nop
        cli
        store mov dword ptr [batch], BATCH
next_page:
        cmp dword ptr [write_quota], 256
        jb sweep
        mov edi, [write_cursor]
        mov eax, [generation]
        check_page
        sub edi, PAGE
        mov eax, [generation]
        inc eax
        write_page
        cmp edi, MEMORY_END
        jne 1f
        mov edi, MEMORY_START
        store inc dword ptr [generation]
1:      store mov [write_cursor], edi
        sub dword ptr [write_quota], 256
        add dword ptr [written], 1
        adc dword ptr [written + 4], 0
sweep:  cmp dword ptr [check_quota], 0
        jne 1f
        cmp dword ptr [write_quota], 256
        jae page_done
        sti
        hlt
1:      mov edi, [check_cursor]
        mov eax, [generation]
        cmp edi, [write_cursor]
        adc eax, 0
        check_page
        cmp edi, MEMORY_END
        jne 1f
        mov edi, MEMORY_START
        store inc dword ptr [sweeps]
1:      store mov [check_cursor], edi
        dec dword ptr [check_quota]
page_done:
        store dec dword ptr [batch]
        jnz next_page
        jmp work

tick:   movzx eax, byte ptr [write_quota]       # the fraction of a page is carried over
        add eax, [per_tick]
        store mov [write_quota], eax
        mov dword ptr [check_quota], CHECKS_PER_TICK
        mov dx, 0x1f7
        in al, dx
        test al, 0x80                   # the last request is under way
        jnz work
        test al, 8                      # the order has arrived
        jz 2f
        mov dx, 0x1f0
        in eax, dx
        store mov [per_tick], eax
        mov ecx, 512 / 4 - 1
1:      in eax, dx
        loop 1b
2:      mov ebx, [HPET_NOW]
        mov eax, ebx
        sub eax, [reported]
        cmp eax, REPORT_AFTER
        jae report
        cmp dword ptr [order_due], 0
        je work
        store mov dword ptr [order_due], 0
        disk_command 2, 0x20
        jmp work
report: store mov [reported], ebx
        add dword ptr [counter], 1
        adc dword ptr [counter + 4], 0
        disk_command 1, 0x30
1:      in al, dx
        test al, 0x21                   # an error: the next report tries again
        jnz work
        test al, 8
        jz 1b
        mov esi, offset state
        mov ecx, 512 / 4
        mov dx, 0x1f0
        rep outsd
        jmp work

second: rtc_read 0x0c
1:      rtc_read 0
        mov ebx, eax
        rtc_read 2
        imul ecx, eax, 60
        rtc_read 0
        cmp eax, ebx
        jne 1b
        add ecx, ebx                    # the second of the hour
2:      mov edi, [HPET_NOW + 4]
        mov esi, [HPET_NOW]
        cmp edi, [HPET_NOW + 4]
        jne 2b
        mov eax, ecx
        sub eax, [rtc_of_hour]
        jns 3f
        add eax, 3600
3:      mov ebp, [rtc_seconds]
        test ebp, ebp
        jnz 4f
        mov eax, 1
4:      add eax, ebp
        store mov [rtc_seconds], eax
        mov [rtc_of_hour], ecx
        mov dword ptr [order_due], 1
        mov edx, 1000 * HPET_MS
        mul edx
        sub eax, esi
        sbb edx, edi
        sub eax, [lead]
        sbb edx, [lead + 4]             # edx:eax: by how much the lead has grown
        jns 5f
        test ebp, ebp
        jnz work
5:      store add [lead], eax
        adc [lead + 4], edx
        cmp ebp, SAME_PAUSE_S           # the first seconds only find the lead
        jb work
        test edx, edx
        jnz 6f
        cmp eax, MINIMUM_PAUSE
        jae 6f
        cmp dword ptr [pauses], 0       # an interrupt that was less late than those before
        je work
        jmp 8f
6:      mov ebx, [rtc_seconds]
        mov ecx, ebx
        sub ecx, [pause_seen]
        store mov [pause_seen], ebx
        cmp ecx, SAME_PAUSE_S
        jb 8f
        store inc dword ptr [pauses]
        mov dword ptr [last_pause], 0
        mov dword ptr [last_pause + 4], 0
8:      store add [paused], eax
        adc [paused + 4], edx
        add [last_pause], eax
        adc [last_pause + 4], edx
        mov eax, [last_pause]
        mov edx, [last_pause + 4]
        cmp eax, [longest_pause]
        mov ecx, edx
        sbb ecx, [longest_pause + 4]
        jb work
        store mov [longest_pause], eax
        mov [longest_pause + 4], edx
        jmp work

        .org SECTORS * 512
