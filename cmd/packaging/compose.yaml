# A pool of three nodes on one machine, for Docker 26 or later; see docs/operate/containers.md. With the image loaded:
#
#   docker compose run --rm admin pool init --domain contoso.test --name chat.contoso.test --host n1=n1 --host n2=n2 --host n3=n3
#   docker compose up --detach
#   docker compose run --rm admin pool status
name: parley

x-container: &container
  image: ${PARLEY_IMAGE:-parley:latest}
  pull_policy: never # it is in no registry
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  environment: {PARLEY_DATA: /var/lib/parley/data}
  restart: unless-stopped
  stop_grace_period: 30s
  ulimits: {nofile: 65536}

# All nodes share these two places. To keep the files off this machine's disk, name a mounted share that UID 65532 owns:
# {type: bind, source: /mnt/share/backup, target: /mnt/backup}
x-backup: &backup {type: volume, source: backup, target: /mnt/backup}
x-archive: &archive {type: volume, source: archive, target: /mnt/archive}

services:
  admin: # the command line, with the pool's directory
    <<: *container
    profiles: [admin]
    environment: {PARLEY_DIR: /var/lib/parley/pool}
    volumes:
      - {type: volume, source: pool, target: /var/lib/parley}
      - *backup
      - *archive
  n1:
    <<: *node
    ports: ["15011-15012:15011-15012"]
    volumes:
      - {type: volume, source: pool, target: /etc/parley, read_only: true, volume: {subpath: pool/n1}}
      - {type: volume, source: n1, target: /var/lib/parley}
      - *backup
      - *archive
  n2:
    <<: *node
    ports: ["15021-15022:15021-15022"]
    volumes:
      - {type: volume, source: pool, target: /etc/parley, read_only: true, volume: {subpath: pool/n2}}
      - {type: volume, source: n2, target: /var/lib/parley}
      - *backup
      - *archive
  n3:
    <<: *node
    ports: ["15031-15032:15031-15032"]
    volumes:
      - {type: volume, source: pool, target: /etc/parley, read_only: true, volume: {subpath: pool/n3}}
      - {type: volume, source: n3, target: /var/lib/parley}
      - *backup
      - *archive

volumes: {pool: {}, n1: {}, n2: {}, n3: {}, backup: {}, archive: {}}
