namespace Slipway.MachineConfig.Validation.Expressions;

/// <summary>Checks the Common Expression Language (CEL) conditions that Talos uses to select disks, volumes and links.</summary>
internal static class CelExpressions
{
    private const int LongestText = 4096;

    /// <summary>Reports an expression that Talos' type check would reject. Empty and overlong expressions are not checked.</summary>
    public static void Check(ConfigValue value, ExpressionScope scope)
    {
        if (value.Text.Length is 0 or > LongestText)
        {
            return;
        }

        try
        {
            var type = new CelTypeChecker(value.Text, scope).Type();
            if (type != scope.Result && type != CelType.Any)
            {
                value.Error(
                    $"the expression returns a value of type {type}",
                    $"an expression that returns {scope.Result}, such as {scope.Example}"
                );
            }
        }
        catch (ExpressionException exception)
        {
            value.Error(exception.Message, $"an expression such as {scope.Example}");
        }
    }
}

/// <summary>An error in a CEL expression. It never escapes the <see cref="Expressions"/> namespace.</summary>
internal sealed class ExpressionException(string message) : Exception(message);
