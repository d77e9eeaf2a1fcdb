namespace Slipway.Xdp.Interop;

/// <summary>Commands of bpf(2); values from linux/bpf.h, which never change.</summary>
internal enum BpfCommand
{
    MapCreate = 0,
    MapLookup = 1,
    MapUpdate = 2,
    MapDelete = 3,
    MapNextKey = 4,
    ProgramLoad = 5,
    ObjectPin = 6,
    ObjectGet = 7,
    ProgramTestRun = 10,
    ProgramFdById = 13,
    MapFdById = 14,
    InfoByFd = 15,
    ProgramQuery = 16,
    LinkCreate = 28,
    LinkUpdate = 29,
    LinkFdById = 30,
    LinkNextId = 31,
    LinkDetach = 34,
}
