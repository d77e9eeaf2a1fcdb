using Slipway.Cli;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Commands;

// Runs the regular Slipway CLI with the real implementation of 'rehearse'. 'slipway rehearse' forwards its whole command line here.
var environment = CliEnvironment.OfProcess() with { Journal = CrashPoint.Watch };
return await new CliApplication(environment, new RehearseCommand()).RunAsync(args);
