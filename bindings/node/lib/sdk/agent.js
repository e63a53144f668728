/* agent.js - reads the HTTP settings of an SDK client. The library makes its own connections, and takes only the CA
 * certificates from these settings. The others are not refused, because the table may be reachable without them. */
"use strict";

const OWN_CLIENT = "pass an object whose get, put and delete call your DocumentClient as \"dynamodb\"";

/* Node.js has no common interface for proxy agents. Most packages have a property "proxy" or a telling class name, such
 * as HttpsProxyAgent or TunnelingAgent. */
function hasProxy(agent, options)
{
    return Boolean(options.proxy ?? agent?.proxy) || /proxy|tunnel/i.test(agent?.constructor?.name);
}

/* libcurl reads these variables (https://curl.se/libcurl/c/libcurl-env.html). */
function environmentHasProxy(isTls)
{
    return [...isTls ? ["https_proxy", "HTTPS_PROXY"] : ["http_proxy"], "all_proxy", "ALL_PROXY"].some(name => process.env[name]);
}

function relaxesVerification(options)
{
    return options.rejectUnauthorized === false || options.checkServerIdentity || options.servername ||
        process.env.NODE_TLS_REJECT_UNAUTHORIZED === "0";
}

/* Returns {ca, advice, warnings}. advice is for the error if the table cannot be reached. warnings are for the start, and
 * cover the cases in which that error can take long, such as a firewall that drops what does not go through the proxy.
 * requestOptions are the httpOptions of SDK 2, which it passes to https.request. */
function settingsOf(endpoint, agent, requestOptions = {})
{
    const isTls = !endpoint?.startsWith("http:");
    const options = { ...requestOptions, ...agent?.options };
    const warnings = [
        hasProxy(agent, options) && !environmentHasProxy(isTls) &&
            `ddblock does not use the SDK client's proxy: name it in the environment variable ${isTls ? "https" : "http"}_proxy`,
        isTls && (options.cert ?? options.pfx ?? options.secureContext) &&
            `ddblock does not use the SDK client's cert, pfx or secureContext: ${OWN_CLIENT}`
    ].filter(Boolean);
    const advice = [
        ...warnings,
        !hasProxy(agent, options) && environmentHasProxy(isTls) &&
            "ddblock uses the proxy in the environment: to connect directly, add the host to no_proxy",
        options.lookup && `ddblock does not use the SDK client's lookup function: ${OWN_CLIENT}`,
        isTls && relaxesVerification(options) && "ddblock always verifies the certificate, so it must name the endpoint's host"
    ].filter(Boolean).join("; ");

    return { ca: options.ca, advice, warnings };
}

/* A NodeHttpHandler of SDK 3 keeps a promise of its agents in configProvider. Its public httpHandlerConfigs() is empty
 * until the first request. */
async function agentOfSdk3(handler, endpoint)
{
    const config = await Promise.resolve(handler?.configProvider).catch(() => undefined);

    return endpoint?.startsWith("http:") ? config?.httpAgent ?? config?.httpAgentProvider?.() : config?.httpsAgent;
}

module.exports = { agentOfSdk3, settingsOf };
