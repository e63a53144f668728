/* process_prng.c - bcryptprimitives.dll, which Wine 8 lacks. Programs in Go, such as esbuild, need
 * its one function: https://learn.microsoft.com/en-us/windows/win32/seccng/processprng
 *
 * It is built without a C library, which Zig would take minutes to compile. */

unsigned char SystemFunction036(void *data, unsigned long size); /* RtlGenRandom */

__declspec(dllexport) int ProcessPrng(void *data, unsigned long long size)
{
    return SystemFunction036(data, (unsigned long)size);
}

int _DllMainCRTStartup(void)
{
    return 1;
}
