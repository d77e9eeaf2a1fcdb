version: v1alpha1
debug: false
persist: true
machine:
    type: worker
    token: "${TrustdToken}"
    ca:
        crt: ${OsCrt}
        key: ""
    certSANs: [127.71.107.253, 127.71.107.3]
    kubelet:
        image: ghcr.io/siderolabs/kubelet:v1.34.1
        defaultRuntimeSeccompProfileEnabled: true
        disableManifestsDirectory: true
    install:
        wipe: false
        grubUseUKICmdline: true
        diskSelector:
            serial: S64GNE0R0002
        image: registry.example/installer-slipway-xdp:v1.13.9
    features:
        diskQuotaSupport: true
        kubePrism:
            enabled: true
            port: 7445
        hostDNS:
            enabled: true
            forwardKubeDNSToHost: true
    sysctls:
        net.core.rmem_max: "134217728"
        net.core.rmem_default: "134217728"
        net.core.wmem_max: "134217728"
        net.core.wmem_default: "134217728"
        vm.max_map_count: "1000000"
    nodeLabels:
        slipway/role: validator
    baseRuntimeSpecOverrides:
        process:
            rlimits:
                - {type: RLIMIT_NOFILE, soft: 1000000, hard: 1000000}
                - {type: RLIMIT_MEMLOCK, soft: 2000000000, hard: 2000000000}
    seccompProfiles:
        - name: validator.json
          value:
            defaultAction: SCMP_ACT_ALLOW
            syscalls:
                - action: SCMP_ACT_ERRNO
                  names:
                    - acct
                    - add_key
                    - adjtimex
                    - bpf
                    - clock_adjtime
                    - clock_settime
                    - delete_module
                    - finit_module
                    - fsconfig
                    - fsmount
                    - fsopen
                    - fspick
                    - init_module
                    - ioperm
                    - iopl
                    - kexec_file_load
                    - kexec_load
                    - keyctl
                    - mount
                    - mount_setattr
                    - move_mount
                    - open_by_handle_at
                    - open_tree
                    - perf_event_open
                    - pivot_root
                    - quotactl
                    - quotactl_fd
                    - reboot
                    - request_key
                    - setns
                    - settimeofday
                    - swapoff
                    - swapon
                    - umount2
                    - unshare
                    - userfaultfd
cluster:
    id: ${ClusterId}
    secret: ${ClusterSecret}
    controlPlane:
        endpoint: https://127.71.107.253:6443
    clusterName: rehearsal
    network:
        dnsDomain: cluster.local
        podSubnets:
            - 10.244.0.0/16
        serviceSubnets:
            - 10.96.0.0/12
    token: ${BootstrapToken}
    ca:
        crt: ${K8sCrt}
        key: ""
    discovery:
        enabled: true
        registries:
            kubernetes:
                disabled: true
            service: {}
---
apiVersion: v1alpha1
kind: LinkConfig
name: enp1s0f0np0
up: true
mtu: 9000
---
apiVersion: v1alpha1
kind: DHCPv4Config
name: enp1s0f0np0
---
apiVersion: v1alpha1
kind: UserVolumeConfig
name: ledger
provisioning:
    diskSelector:
        match: "disk.serial == \"7170A0B10002\" && !system_disk"
    minSize: 100GB
filesystem:
    type: xfs
---
apiVersion: v1alpha1
kind: UserVolumeConfig
name: accounts
provisioning:
    diskSelector:
        match: "disk.serial == \"7170A0B20002\" && !system_disk"
    minSize: 100GB
filesystem:
    type: xfs
---
apiVersion: v1alpha1
kind: ExtensionServiceConfig
name: slipway-xdp
configFiles:
    - mountPath: /usr/local/etc/slipway/xdp.json
      content: |
        {
          "version": 1,
          "mode": "observe",
          "ports": [
            {
              "ports": "8000-8030/udp",
              "role": "guarded"
            },
            {
              "ports": "8899-8900/tcp",
              "role": "rpc"
            }
          ],
          "operators": [
            "127.0.0.0/8"
          ],
          "clusterNodes": [
            "127.71.107.1/32",
            "127.71.107.2/32",
            "127.71.107.3/32"
          ],
          "banned": [],
          "metrics": {
            "listen": "0.0.0.0:9967"
          },
          "stake": {
            "rpc": "https://rpc.example/"
          },
          "interfaces": [
            {
              "name": "enp1s0f0np0",
              "slot": "own"
            }
          ]
        }
---
apiVersion: v1alpha1
kind: HostnameConfig
hostname: w2
