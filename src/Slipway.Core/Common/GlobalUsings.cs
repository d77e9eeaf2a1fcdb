// The namespaces that Core uses most. LayersTests checks dependencies in the compiled code, so these usings do not weaken the layering.
global using Slipway.Core.Failures;
global using Slipway.Core.Observing;
global using Slipway.Core.Observing.Effects;
global using Slipway.Core.Planning;
global using Slipway.Core.Policies;
global using Slipway.Core.Ports;
global using Slipway.Core.Running;
global using Slipway.Core.Spec;
global using Slipway.MachineConfig;
global using Slipway.MachineConfig.Diagnostics;
global using Slipway.MachineConfig.Documents;
global using Slipway.MachineConfig.Versions;
