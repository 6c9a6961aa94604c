# The subnet and the addresses that provision.yml manages. The keys vrf and fields are optional.
subnet:
  name: shop
  parent: 10.20.0.0/16
  vrf: default
  prefix_length: 24
  fields:
    site: London

addresses:
  - hostname: web-01
    fields:
      environment: prod
  - hostname: web-02
    fields:
      environment: test
  - hostname: db-01
    fields:
      environment: prod
