/* environment.js - chooses between process.env and the environment of the process. The former is only a copy under Jest,
 * in a worker (https://nodejs.org/api/process.html#processenv), and after an assignment to process.env itself.
 *
 * The rule: if process.env names an endpoint of its own, HOME and all of AWS's variables come from it. Otherwise they
 * all come from the process, and a setting that is ignored causes a warning.
 *
 * Obeying a worker's region or credentials alone would move its locks, which would then not exclude the processes of earlier
 * releases. Mixing the two environments would send a test's access key with the shell's token, or to the shell's endpoint. */
"use strict";

const { warnOnce } = require("../base/errors.js");
const { loadAddon } = require("../native.js");

const PROFILE_VARIABLES = ["AWS_PROFILE", "AWS_CONFIG_FILE", "HOME"];

/* For each member of a place, the variables that choose it if the place lacks it. */
const VARIABLES = {
    endpoint: ["AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "AWS_USE_FIPS_ENDPOINT", "AWS_USE_DUALSTACK_ENDPOINT",
        ...PROFILE_VARIABLES],
    region: ["AWS_REGION", "AWS_DEFAULT_REGION", ...PROFILE_VARIABLES],
    findCredentials: ["AWS_ACCESS_KEY_ID", "AWS_ROLE_ARN", "AWS_CONTAINER_CREDENTIALS_FULL_URI",
        "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_SHARED_CREDENTIALS_FILE", ...PROFILE_VARIABLES]
};

/**
 * Returns a variable of process.env, or "" if it is not set. The values of a copy can have any type.
 * @param {string} name
 */
function ofProgram(name)
{
    return String(process.env[name] ?? "");
}

/**
 * Returns a variable of the process, or "" if it is not set.
 * @param {string} name
 * @returns {string}
 */
function ofProcess(name)
{
    return loadAddon().getenv(name);
}

/** @param {(name: string) => string} variable */
function endpointIn(variable)
{
    return variable("AWS_ENDPOINT_URL_DYNAMODB") || variable("AWS_ENDPOINT_URL");
}

/* The loop includes inherited variables, since a test may make its copy with Object.create(process.env). */
function programVariables()
{
    const variables = [];

    for (const name in process.env)
    {
        if (name.startsWith("AWS_") || name === "HOME")
        {
            variables.push(`${name}=${ofProgram(name)}`);
        }
    }
    return variables;
}

/** @param {Record<string, unknown>} place */
function warnOfIgnoredVariable(place)
{
    const ignored = Object.entries(VARIABLES).flatMap(([member, names]) => (place[member] ? [] : names))
        .find(name => ofProgram(name) !== "" && ofProgram(name) !== ofProcess(name));

    if (ignored !== undefined)
    {
        warnOnce(`the locks ignore process.env.${ignored}, because process.env is a copy here, as under Jest or in a ` +
            "worker. Give \"dynamodb\" its endpoint, region and credentials. If that moves the locks, first stop all " +
            "processes that use them");
    }
}

/**
 * Applies the rule. Returns the variables of process.env as "NAME=value", or undefined for those of the process.
 * @param {Record<string, unknown>} place
 * @returns {string[] | undefined}
 */
function variablesFor(place)
{
    const endpoint = endpointIn(ofProgram);

    if (endpoint !== "" && endpoint !== endpointIn(ofProcess))
    {
        return programVariables();
    }
    warnOfIgnoredVariable(place);
    return undefined;
}

/**
 * Returns a function that warns if process.env has gained an endpoint since this call. A client of SDK 3 obeys such an
 * endpoint until its first request, but a store keeps the variables with which it was opened. One that replaces another
 * causes no warning, since that is how a program gives two clients different endpoints.
 * @param {Record<string, unknown>} place
 * @returns {() => void}
 */
function lateEndpointCheck(place)
{
    const hadEndpoint = Boolean(place.endpoint || endpointIn(ofProgram));

    return () =>
    {
        if (!hadEndpoint && endpointIn(ofProgram) !== "")
        {
            warnOnce("the locks ignore the endpoint in process.env, because it was set after their client was created. " +
                "Set it earlier, or give \"dynamodb\" an endpoint. If that moves the locks, first stop all processes " +
                "that use them");
        }
    };
}

module.exports = { lateEndpointCheck, variablesFor };
