// Calls the methods of the client that NSwag has generated into the namespace Parley. Each line of standard input is a
// Call, and each line of standard output its Outcome. The only argument is the file with the pool's CA.

using System.Net.Http.Headers;
using System.Reflection;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

record Call(
    string Operation, string BaseUrl, string Authorization, Dictionary<string, JsonElement> Arguments,
    string LineSchema, bool OnlyFirstLine);

// Sent is the answer, or the last line of a stream. Read is what the generated types have kept of it.
record Outcome(string Sent, object Read, bool Refused = false, string Error = null);

// Recorder keeps the last answer if it is JSON.
class Recorder(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    public string Answer, MediaType;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancel)
    {
        var response = await base.SendAsync(request, cancel);
        Answer = null;
        MediaType = response.Content.Headers.ContentType?.MediaType;
        if (MediaType is "application/json" or "application/problem+json")
        {
            Answer = await response.Content.ReadAsStringAsync(cancel);
        }
        return response;
    }
}

class Caller(HttpClient http, Recorder recorder)
{
    static readonly Type[] Generated = [.. typeof(Caller).Assembly.GetTypes().Where(t => t.Namespace == "Parley")];

    static readonly JsonSerializerOptions AllFields = new() { Converters = { new JsonStringEnumConverter() } };

    static readonly JsonSerializerOptions Json = new(AllFields)
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { DropUndescribedFields } },
    };

    static void DropUndescribedFields(JsonTypeInfo type)
    {
        if (type.Properties.Count == 1) // NSwag gives a schema with anyOf no other property
        {
            return;
        }
        foreach (var others in type.Properties.Where(p => p.IsExtensionData).ToList())
        {
            type.Properties.Remove(others);
        }
    }

    static async Task Main(string[] args)
    {
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        trust.CustomTrustStore.ImportFromPemFile(args[0]);
        var sockets = new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } };
        var recorder = new Recorder(sockets);
        var caller = new Caller(new HttpClient(recorder), recorder);
        while (Console.ReadLine() is string line)
        {
            var call = JsonSerializer.Deserialize<Call>(line);
            var options = call.Arguments.ContainsKey("what_if") ? AllFields : Json; // a preview has other fields
            Console.WriteLine(JsonSerializer.Serialize(await caller.Try(call), options));
        }
    }

    async Task<Outcome> Try(Call call)
    {
        try
        {
            var result = await Invoke(call);
            return result is Parley.FileResponse stream
                ? await ReadStream(call, stream)
                : new Outcome(recorder.Answer, result);
        }
        catch (Parley.ApiException<Parley.Problem> refusal)
        {
            return new Outcome(recorder.Answer, refusal.Result, Refused: true);
        }
        catch (Exception failure)
        {
            return new Outcome(null, null, Error: $"{failure.Message} {failure.InnerException?.Message}");
        }
    }

    async Task<object> Invoke(Call call)
    {
        var method = Generated.SelectMany(type => type.GetMethods())
            .Single(m => Same(m.Name, call.Operation + "Async"));
        var parameters = method.GetParameters();
        var values = parameters.Select(_ => Type.Missing).ToArray();
        foreach (var (name, value) in call.Arguments)
        {
            var parameter = parameters.Single(p => Same(p.Name, name));
            values[parameter.Position] = parameter.ParameterType.Name switch
            {
                nameof(Stream) => new MemoryStream(Encoding.UTF8.GetBytes(value.GetString())),
                nameof(String) => value.ToString(), // also a number in a path
                _ => value.Deserialize(parameter.ParameterType, Json),
            };
        }
        http.DefaultRequestHeaders.Authorization = AuthenticationHeaderValue.Parse(call.Authorization);
        dynamic client = Activator.CreateInstance(method.DeclaringType, http);
        client.BaseUrl = call.BaseUrl;
        var task = (Task)method.Invoke((object)client, values);
        await task;
        return method.ReturnType.GetProperty("Result")?.GetValue(task);
    }

    async Task<Outcome> ReadStream(Call call, Parley.FileResponse response)
    {
        using var _ = response;
        using var reader = new StreamReader(response.Stream);
        if (recorder.MediaType != "application/x-ndjson")
        {
            return new Outcome(null, (await reader.ReadToEndAsync()).Length);
        }
        var type = call.LineSchema == "" ? typeof(JsonElement) : Generated.Single(t => Same(t.Name, call.LineSchema));
        var last = new Outcome(null, null, Error: "the stream has no line");
        while (await reader.ReadLineAsync() is string line)
        {
            if (line == "")
            {
                continue;
            }
            last = new Outcome(line, JsonSerializer.Deserialize(line, type, Json));
            if (call.OnlyFirstLine)
            {
                break;
            }
        }
        return last;
    }

    static bool Same(string a, string b) => string.Equals(a, b, StringComparison.OrdinalIgnoreCase);
}
