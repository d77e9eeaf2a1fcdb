<DotNetCliTool Version="1">
  <Commands>
    <Command Name="slipway" EntryPoint="slipway.dll" Runner="dotnet" />
  </Commands>
</DotNetCliTool>
