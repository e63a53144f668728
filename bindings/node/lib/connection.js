/* connection.js - the addon's clients and the stores of tables, which are opened on demand and suspended when idle (see
 * idle.js). Clients with the same "dynamodb" object and table share one store. Others never do, because their
 * credentials may differ. */
"use strict";

const path = require("path");
const { clearTimeout, setTimeout } = require("timers"); /* These stay real if a test fakes the global timers. */

const { IdleList } = require("./idle.js");
const { loadAddon } = require("./native.js");
const { Sightings } = require("./sightings.js");
const { openStore } = require("./store.js");

/* A store has up to two threads and nine descriptors, and a client has one descriptor. Lambda allows 1,024 for all workers
 * together. Most idle stores are never used again, so few are kept. One that is used again after a suspension probably
 * belongs to a long-lived client. Those have their own list, where a stream of short-lived ones cannot displace them. */
const idleStores = new IdleList(4);
const idleLastingStores = new IdleList(32);
const idleClients = new IdleList(32);

/* With this many stores in use, descriptors may be scarce, so idle stores make room for the next one. */
const BUSY_STORES_MANY = 64;
let busyStores = 0;

/* The library has no event for the end of a sweep, which takes minutes. */
const SWEEP_CHECK_MS = 1000;

/* The store of a table. */
class Connection
{
    store; /* the addon's store; while it is suspended, it only has the metrics and the environment */
    clients = new Set(); /* the open ClientHandles */
    sightings = new Sightings();
    #open;
    #isOpen = false;
    #wasUsed = false;
    #uses = 0;
    #idleList = idleStores;
    #sweepCheck;

    constructor(place, table)
    {
        /* The working directory may change before the store is reopened. */
        const later = { ...place, caFile: place.caFile && path.resolve(place.caFile) };

        this.#open = previous => openStore(previous === undefined ? place : later, table, previous);
    }

    /* Opens the store if necessary, and keeps it open until end() is called. */
    begin()
    {
        if (!this.#isOpen)
        {
            if (busyStores >= BUSY_STORES_MANY)
            {
                idleLastingStores.shrinkTo(0);
            }
            this.store = this.#open(this.store);
            this.#isOpen = true;
            this.#idleList = this.#wasUsed ? idleLastingStores : idleStores;
            this.sightings.restore(this.store);
        }
        if (this.#uses++ === 0)
        {
            busyStores++;
            clearTimeout(this.#sweepCheck);
            this.#idleList.delete(this);
        }
    }

    /* wasUsed is false if a client was only opened. */
    end(wasUsed)
    {
        this.#wasUsed ||= wasUsed;
        if (--this.#uses === 0)
        {
            busyStores--;
            this.#rest();
        }
    }

    /* After a lost reply, the library sweeps: it keeps deleting the fail-closed lock that the request may still write.
     * Until then the store is not idle, and the timer keeps it from being collected. */
    #rest()
    {
        if (!loadAddon().isSweeping(this.store))
        {
            this.#idleList.add(this);
            return;
        }
        this.#sweepCheck = setTimeout(() => this.#rest(), SWEEP_CHECK_MS).unref();
    }

    suspend()
    {
        this.clients.forEach(client => client.suspend());
        this.sightings.save(this.store);
        loadAddon().suspendStore(this.store);
        this.#isOpen = false;
    }
}

/* A client of the addon. */
class ClientHandle
{
    connection; /* undefined for a lock file or memory, whose store the program has opened */
    #localStore;
    #options;
    #client; /* undefined while it is suspended */
    #uses = 0;

    /* store is a Connection, or the program's Store. Throws if the library refuses the options. */
    constructor(store, options)
    {
        this.connection = store instanceof Connection ? store : undefined;
        this.#localStore = store;
        this.#options = options;
        this.begin();
        this.end(false);
    }

    get store()
    {
        return this.connection?.store ?? this.#localStore;
    }

    /* Returns the addon's client, which stays open until end() is called. */
    begin()
    {
        this.connection?.begin();
        if (this.#client === undefined)
        {
            const client = {};

            try
            {
                loadAddon().openClient(client, this.store, this.#options);
            }
            catch (error)
            {
                this.connection?.end(false);
                throw error;
            }
            this.#client = client;
            this.connection?.clients.add(this);
        }
        this.#uses++;
        idleClients.delete(this);
        return this.#client;
    }

    end(wasUsed = true)
    {
        if (--this.#uses === 0)
        {
            idleClients.add(this);
        }
        this.connection?.end(wasUsed);
    }

    /* Resolves to the result of action(client), and keeps the client open meanwhile. */
    async use(action)
    {
        const client = this.begin();

        try
        {
            return await action(client);
        }
        finally
        {
            this.end();
        }
    }

    /* Does nothing while the client is in use. */
    suspend()
    {
        if (this.#client !== undefined && this.#uses === 0)
        {
            loadAddon().closeClient(this.#client);
            this.#client = undefined;
            this.connection?.clients.delete(this);
            idleClients.delete(this);
        }
    }
}

/* Maps each "dynamodb" object to its connections, by region, endpoint, table and keys. The references are weak, so a
 * connection is collected once no client uses it. */
const connections = new WeakMap();

function connectionFor(dynamodb, place, table)
{
    const name = JSON.stringify([place.region, place.endpoint, ...Object.values(table)]);
    const known = connections.get(dynamodb) ?? new Map();
    let connection = known.get(name)?.deref();

    if (connection?.store === undefined) /* One that could never be opened may have outdated options. */
    {
        connection = new Connection(place, table);
        known.set(name, new WeakRef(connection));
        connections.set(dynamodb, known);
    }
    return connection;
}

module.exports = { ClientHandle, connectionFor };
