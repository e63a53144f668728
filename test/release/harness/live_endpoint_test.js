/* live_endpoint_test.js - which configured endpoints the verdict of scripts/test-on-aws calls AWS. Nothing is sent. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");
const { isAwsEndpoint } = require("../aws/account");

require("../../support/tool");

test("DynamoDB's own hosts are AWS", () =>
{
    for (const [url, region] of [
        ["https://dynamodb.eu-west-1.amazonaws.com:443", "eu-west-1"],
        ["https://123456789012.ddb.eu-west-1.api.aws", "eu-west-1"],
        ["https://dynamodb-fips.us-gov-west-1.amazonaws.com", "us-gov-west-1"],
        ["https://dynamodb.cn-north-1.api.amazonwebservices.com.cn", "cn-north-1"],
        ["https://vpce-1a2b-3c4d.dynamodb.cn-north-1.vpce.amazonaws.com.cn", "cn-north-1"],
        ["https://vpce-1a2b-3c4d-eu-west-1a.dynamodb.eu-west-1.vpce.amazonaws.com", "eu-west-1"]
    ])
    {
        assert.ok(isAwsEndpoint(url, region), url);
    }
});

test("other hosts are not, nor is one that no certificate vouches for", () =>
{
    for (const url of [
        "https://127.0.0.1",
        "https://ec2-192-0-2-1.eu-west-1.compute.amazonaws.com",
        "https://vpce-1a2b-3c4d.vpce-svc-5e6f.eu-west-1.vpce.amazonaws.com",
        "https://dynamodb.eu-west-1.amazonaws.com.invalid",
        "http://dynamodb.eu-west-1.amazonaws.com"
    ])
    {
        assert.ok(!isAwsEndpoint(url, "eu-west-1"), url);
    }
});
