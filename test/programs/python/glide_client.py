"""valkey-glide, which requires exactly one master among its addresses: python glide_client.py PORT..."""
import asyncio
import sys

from glide import GlideClient, GlideClientConfiguration, NodeAddress, ReadFrom


async def main():
    addresses = [NodeAddress("127.0.0.1", int(port)) for port in sys.argv[1:]]
    # The default timeout of 250 ms is too short for a busy test machine.
    configuration = GlideClientConfiguration(addresses, read_from=ReadFrom.PREFER_REPLICA, request_timeout=30_000)
    # Behind a load balancer, each client reaches another replica.
    for number in range(6):
        client = await GlideClient.create(configuration)
        await client.set("glide", str(number))
        assert await client.get("glide") == str(number).encode()
        await client.close()


asyncio.run(main())
