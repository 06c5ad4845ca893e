name: Bug report
description: Vecraft does something other than its manual says. Report a vulnerability privately, as SECURITY.md describes.
labels: [bug]
body:
  - type: input
    id: version
    attributes:
      label: Version and system
      description: The output of `vecraft --version`, your operating system and your processor.
    validations: {required: true}
  - type: dropdown
    id: deployment
    attributes:
      label: How do you run Vecraft?
      options: [A folder opened from Python, vecraft standalone, A cluster of processes, The Kubernetes operator]
    validations: {required: true}
  - type: textarea
    id: steps
    attributes:
      label: What did you do, what did you expect, and what happened?
      description: A short script or manifest that shows the problem helps most.
    validations: {required: true}
  - type: textarea
    id: log
    attributes:
      label: Error and server log
      description: The server of a folder writes server.log into it. Remove keys and private text first.
      render: text
